package identity

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestDescribe(t *testing.T) {
	calendar := atx.CalendarOf(new(network.Mainnet()))
	progress := node.Progress{Done: 3600_000, Total: 14400_000, PerSecond: 1000, At: time.Unix(1, 0)}
	for row, expected := range map[node.Identity]api.IdentityStatus{
		{}:                    {Phase: "Pending"},
		{Step: read.StepInit}: {Phase: "Queued"},
		{Step: read.StepInit, Progress: progress}:             {Phase: "Initializing", Initialized: "25%", LabelsPerSecond: 1000, ETA: "3h"},
		{Step: read.StepWaitWindow, Publish: 9}:               {Phase: "WaitingForRound", Deadline: seconds(calendar.RoundStart(9))},
		{Step: read.StepProve, Publish: 9, Complete: true}:    {Phase: "Proving", Initialized: "100%", Deadline: seconds(calendar.RoundEnds(9).Add(12 * time.Hour))},
		{Step: read.StepProve, Publish: 9, Retired: "copied"}: {Phase: "Retired"},
	} {
		status := api.IdentityStatus{ETA: "outdated"}
		describe(&status, &row, calendar)
		require.Equal(t, expected, status)
	}
}

func TestNodeProblem(t *testing.T) {
	calendar := atx.CalendarOf(new(network.Mainnet()))
	for row, reason := range map[node.Identity]string{
		{}:              api.Ready,
		{Quarantine: 8}: api.Ready,
		{Quarantine: 9}: api.Quarantined,
		{Quarantine: 9, Publish: 9, Note: "refused"}:  api.Quarantined,
		{Quarantine: 9, Publish: 10, Note: "no PoET"}: "AttemptFailed",
		{Quarantine: 9, Trouble: "no data"}:           "DataUnavailable",
		{Retired: "copied"}:                           "Retired",
		{Retired: read.RetiredExported}:               "Resuming",
	} {
		var i api.Identity
		cluster.Set(&i, &i.Status.Conditions, api.Ready, cmp.Or(nodeProblem(&row), quarantineProblem(&row, calendar, calendar.EpochStart(9))))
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
