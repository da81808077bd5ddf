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

// phases are by the states of smeshery.v1. Scripts for release 0.1.0 wait for them.
var phases = map[string]string{
	node.StateStopped: "Stopped", "waiting_for_sync": "WaitingForSync", "waiting_for_data": "WaitingForData",
	"initializing": "Queued", "initial_proof": "InitialProof", "waiting_for_window": "WaitingForRound",
	"registering": "Registering", "waiting_for_poet": "Registered", "proving": "Proving",
	"waiting_to_publish": "Proved", "publishing": "Publishing", "published": "Published", "halted": "Halted",
	"retired": "Retired",
}

// describe sets the fields that come from the node; row is zero if that does not know the identity.
func describe(s *api.IdentityStatus, row *node.Identity) {
	p := row.Progress
	*s = api.IdentityStatus{
		ID: s.ID, Ticket: s.Ticket, CheckedSecret: s.CheckedSecret, Conditions: s.Conditions,
		Phase: cmp.Or(phases[row.State], "Pending"), Epoch: row.Epoch, Weight: row.Weight, LabelsPerSecond: p.PerSecond,
		Signing: row.Signing.Text, Schedule: row.Schedule, Units: int64(row.Units), Change: row.Change,
		State: pb.StateText(cmp.Or(row.State, "pending")),
	}
	if row.Disk != "" {
		s.Disk = row.StorageWorker + ":" + row.Disk
	}
	if row.Complete {
		s.Initialized = api.Complete
	} else if p.Total > 0 {
		s.Initialized = fmt.Sprintf("%d%%", min(99, 100*p.Done/p.Total))
	}
	if !p.At.IsZero() && !row.Signing.Stopped() {
		s.Phase = "Initializing"
	}
	if !p.ETA.IsZero() {
		s.ETA = duration.HumanDuration(max(0, p.ETA.Sub(p.At)))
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

// nodeProblem returns that of an imported identity.
func nodeProblem(row *node.Identity) error {
	switch {
	case row.Signing.Stopped(): // until then importKey has the problem
		return cluster.Progress("Resuming", "the node has accepted the key transfer")
	case row.DataError != "":
		return cluster.Problem("DataUnavailable", "%s", row.DataError)
	case row.TaskError != "":
		return cluster.Problem("TaskFailed", "%s; it is retried: see the log of its storage worker", row.TaskError)
	case row.Unplaced != "":
		return cluster.Problem("NotPlaced", "%s; compare spec.placement with kubectl get storageworkers", row.Unplaced)
	case row.State == node.StateStopped:
		return cluster.Problem("Stopped",
			"smeshing is stopped on this node; start it with StartSmeshing of the private API")
	case row.Failure != "":
		return cluster.Problem("AttemptFailed", "%s", row.Failure)
	}
	return nil
}
