package identity

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

var phases = map[read.Step]string{
	read.StepStopped: "Stopped", read.StepWaitSync: "WaitingForSync", read.StepWaitData: "WaitingForData",
	read.StepInit: "Queued", read.StepInitialPost: "InitialProof", read.StepWaitWindow: "WaitingForRound",
	read.StepRegister: "Registering", read.StepWaitPoet: "Registered", read.StepProve: "Proving",
	read.StepWaitPublish: "Proved", read.StepPublish: "Publishing", read.StepPublished: "Published",
}

// describe sets the fields that come from the node; row is zero if that does not know the identity.
func describe(s *api.IdentityStatus, row *node.Identity, calendar atx.Calendar) {
	p := row.Progress
	*s = api.IdentityStatus{
		ID: s.ID, Ticket: s.Ticket, KubernetesNode: s.KubernetesNode, Conditions: s.Conditions,
		Phase: cmp.Or(phases[row.Step], "Pending"), Epoch: row.Epoch, Weight: row.Weight, LabelsPerSecond: p.PerSecond,
	}
	if row.Complete {
		s.Initialized = api.Complete
	} else if p.Total > 0 {
		s.Initialized = fmt.Sprintf("%d%%", min(99, 100*p.Done/p.Total))
	}
	if p.PerSecond > 0 {
		s.ETA = duration.HumanDuration(time.Duration((p.Total-p.Done)/p.PerSecond) * time.Second)
	}
	if row.RewardLayer > 0 {
		s.LastReward = &api.Reward{Layer: int64(row.RewardLayer), Time: *seconds(calendar.Clock.Start(row.RewardLayer)), Smidge: row.Reward}
	}
	switch {
	case row.Retired != "":
		s.Phase = "Retired"
	case !p.At.IsZero():
		s.Phase = "Initializing"
	case row.Publish == 0:
	case row.Step == read.StepWaitWindow, row.Step == read.StepRegister:
		s.Deadline = seconds(calendar.RoundStart(row.Publish))
	default:
		s.Deadline = seconds(calendar.RoundStart(row.Publish + 1))
	}
}

// seconds returns a time as the API server stores it.
func seconds(t time.Time) *metav1.Time { return new(metav1.Unix(t.Unix(), 0)) }

// nodeProblem returns that of an imported identity.
func nodeProblem(row *node.Identity) error {
	switch {
	case read.AwaitsHandover(row.Retired):
		return cluster.Progress("Resuming", "the node has accepted the key transfer")
	case row.Retired != "":
		return cluster.Problem("Retired", "%s", row.Retired)
	case row.Trouble != "":
		return cluster.Problem("DataUnavailable", "%s", row.Trouble)
	case row.TaskError != "":
		return cluster.Problem("TaskFailed", "%s; it is retried: see the worker's log, and enlarge the claim %s if it is full", row.TaskError, row.Volume)
	case row.Step == read.StepStopped:
		return cluster.Problem("Stopped", "smeshing is stopped on this node; start it with StartSmeshing of the private API")
	case row.Note != "" && (row.Publish == 0 || row.Publish > row.Quarantine): // those in quarantine must fail
		return cluster.Problem("AttemptFailed", "%s", row.Note)
	}
	return nil
}

// quarantineProblem lasts for weeks and requires no action, so it must hide no other problem.
func quarantineProblem(row *node.Identity, calendar atx.Calendar, now time.Time) error {
	if row.Quarantine == 0 || calendar.EpochAt(now) > row.Quarantine {
		return nil
	}
	return cluster.Problem(api.Quarantined, "its signing records are incomplete, so it publishes no ATX before epoch %d; wait until %s",
		row.Quarantine+1, calendar.EpochStart(row.Quarantine+1).UTC().Format(time.RFC3339))
}

// lostAfter is how long after its grace period a deleted pod shows that its Kubernetes node is lost.
const lostAfter = time.Minute

// workerProblem returns nil for the zero pod.
func workerProblem(pod *corev1.Pod, now time.Time) error {
	if end := pod.DeletionTimestamp; end != nil {
		if now.Sub(end.Time) < lostAfter {
			return nil
		}
		return cluster.Problem("KubernetesNodeLost", "pod %s does not end; repair %s, or turn it off and give it the taint %s", pod.Name, pod.Spec.NodeName, corev1.TaintNodeOutOfService)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type != corev1.PodScheduled || c.Reason != corev1.PodReasonUnschedulable {
			continue
		}
		if cluster.LowPriority(pod) {
			return cluster.Progress(api.WaitingForKubernetesNode, "pod %s is next when there is room: %s", pod.Name, c.Message)
		}
		return cluster.Problem("Unschedulable", "the proof needs room for pod %s on a Kubernetes node with its volume: %s", pod.Name, c.Message)
	}
	if why := cluster.Failing(pod); why != "" {
		return cluster.Problem("WorkerFailed", "%s", why)
	}
	return nil
}
