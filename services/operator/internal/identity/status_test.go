package identity

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestDescribe(t *testing.T) {
	now, initializing := time.Unix(1, 0), string(read.StepInit)
	progress := node.Progress{Done: 3600_000, Total: 14400_000, PerSecond: 1000, At: now, ETA: now.Add(3 * time.Hour)}
	for row, expected := range map[node.Identity]api.IdentityStatus{
		{}:                    {Phase: "Pending"},
		{State: initializing}: {Phase: "Queued"},
		{State: initializing, Progress: progress}: {
			Phase: "Initializing", Initialized: "25%", LabelsPerSecond: 1000, ETA: "3h",
		},
		{State: string(read.StepProve), Deadline: now, Complete: true}: {
			Phase: "Proving", Initialized: "100%", Deadline: seconds(now),
		},
		{State: string(read.StepRetired), Retired: "copied"}: {Phase: "Retired"},
	} {
		status := api.IdentityStatus{ETA: "outdated"}
		describe(&status, &row)
		require.Equal(t, expected, status)
	}
}

func TestNodeProblem(t *testing.T) {
	for row, reason := range map[node.Identity]string{
		{}:                                    api.Ready,
		{Quarantine: 9}:                       api.Quarantined,
		{Quarantine: 9, Failure: "no PoET"}:   "AttemptFailed",
		{Quarantine: 9, DataError: "no data"}: "DataUnavailable",
		{State: string(read.StepStopped)}:     "Stopped",
		{Retired: "copied", RetiredFor: pb.Retirement_CAUSE_UNSAFE}:     "Retired",
		{Retired: "exported", RetiredFor: pb.Retirement_CAUSE_EXPORTED}: "Resuming",
	} {
		var i api.Identity
		cluster.Set(&i, &i.Status.Conditions, api.Ready, cmp.Or(nodeProblem(&row), quarantineProblem(&row)))
		require.Equal(t, reason, i.Status.Conditions[0].Reason, "%+v", row)
	}
}

func TestWorkerProblem(t *testing.T) {
	var pod corev1.Pod
	now, waiting := time.Unix(1, 0), &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: waiting}}}
	require.NoError(t, workerProblem(&pod, now))
	waiting.Reason = "ImagePullBackOff"
	require.ErrorContains(t, workerProblem(&pod, now), waiting.Reason)
	pod.DeletionTimestamp = seconds(now)
	require.NoError(t, workerProblem(&pod, now))
	require.ErrorContains(t, workerProblem(&pod, now.Add(lostAfter)), "out-of-service")
}
