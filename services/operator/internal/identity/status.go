package identity

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// copyNodeStatus sets the fields of a status that come from the node. row is zero if the node does not know the
// identity.
func copyNodeStatus(s *api.IdentityStatus, row *node.Identity) {
	state := cmp.Or(row.State, pb.IdentityState_pending)
	progress := row.Progress
	*s = api.IdentityStatus{
		// The controller maintains these fields itself.
		ID: s.ID, Ticket: s.Ticket, CheckedSecret: s.CheckedSecret, TagsAdopted: s.TagsAdopted,
		Conditions: s.Conditions,

		Phase:           state.String(),
		State:           state.Text(),
		Signing:         row.Signing.Text,
		Schedule:        row.Schedule,
		Units:           int64(row.Units),
		Change:          row.Change,
		Epoch:           row.Epoch,
		Weight:          row.Weight,
		LabelsPerSecond: progress.PerSecond,
	}
	if row.Disk != "" {
		s.Disk = row.StorageWorker + ":" + row.Disk
	}
	if row.Complete {
		s.Initialized = api.Complete
	} else if progress.Total > 0 {
		s.Initialized = fmt.Sprintf("%d%%", min(99, 100*progress.Done/progress.Total))
	}
	if !progress.ETA.IsZero() {
		s.ETA = duration.HumanDuration(max(0, progress.ETA.Sub(progress.At)))
	}
	if row.RewardLayer > 0 {
		s.LastReward = &api.Reward{Layer: row.RewardLayer, Time: *seconds(row.RewardTime), Smidge: row.Reward}
	}
	if !row.Deadline.IsZero() {
		s.Deadline = seconds(row.Deadline)
	}
}

// seconds returns a time as the API server stores it.
func seconds(t time.Time) *metav1.Time { return new(metav1.Unix(t.Unix(), 0)) }

// nodeProblem returns the worst problem that the node reports for an imported identity, or nil.
func nodeProblem(row *node.Identity) error {
	switch {
	case row.Signing.Stopped(): // the import has succeeded, but the snapshot does not show that yet
		return cluster.Progress("Resuming", "the node has accepted the key transfer")
	case row.DataError != "":
		return cluster.Problem("DataUnavailable", "%s", row.DataError)
	case row.TaskError != "":
		return cluster.Problem("TaskFailed", "%s; retrying: see its storage worker's log", row.TaskError)
	case row.Unplaced != "":
		return cluster.Problem("NotPlaced", "%s; compare spec.placement with kubectl smeshery disk list", row.Unplaced)
	case row.State == pb.IdentityState_stopped:
		return cluster.Problem("Stopped",
			"smeshing is stopped on this node; start it with the private API's StartSmeshing call")
	case row.Failure != "":
		return cluster.Problem("AttemptFailed", "%s", row.Failure)
	}
	return nil
}
