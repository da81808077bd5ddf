package identity

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestDescribe(t *testing.T) {
	now := time.Unix(1, 0)
	const initializing = pb.IdentityState_initializing
	progress := node.Progress{Done: 3600_000, Total: 14400_000, PerSecond: 1000, At: now, ETA: now.Add(3 * time.Hour)}
	for row, expected := range map[node.Identity]api.IdentityStatus{
		{}:                               {State: "pending", Phase: "pending"},
		{State: initializing}:            {State: "initializing", Phase: "initializing"},
		{State: pb.IdentityState_no_key}: {State: "no key", Phase: "no_key"},
		{State: initializing, Progress: progress}: {
			State: "initializing", Phase: "initializing", Initialized: "25%", LabelsPerSecond: 1000, ETA: "3h",
		},
		{State: pb.IdentityState_proving, Deadline: now, Complete: true, StorageWorker: "rack", Disk: "a"}: {
			State: "proving", Phase: "proving", Initialized: "100%", Deadline: seconds(now), Disk: "rack:a",
		},
		{State: pb.IdentityState_halted, Signing: node.Signing{Text: "halted (copied)"}}: {
			State: "halted", Phase: "halted", Signing: "halted (copied)",
		},
	} {
		status := api.IdentityStatus{ETA: "outdated", Phase: "outdated"}
		copyNodeStatus(&status, &row)
		require.Equal(t, expected, status)
	}
}

func TestNodeProblem(t *testing.T) {
	in := func(state string) node.Signing { return node.Signing{State: pb.SigningStateOf(state)} }
	for row, reason := range map[node.Identity]string{
		{}:                         api.Ready,
		{Signing: in("listening")}: api.Ready,
		{Signing: in("listening"), Failure: "no PoET"}:   "AttemptFailed",
		{Signing: in("listening"), DataError: "no data"}: "DataUnavailable",
		{State: pb.IdentityState_stopped}:                "Stopped",
		{Unplaced: "no room"}:                            "NotPlaced",
		{Signing: in("halted")}:                          "Resuming",
		{Signing: in("retired")}:                         "Resuming",
	} {
		var i api.Identity
		cluster.Set(&i, &i.Status.Conditions, api.Ready, nodeProblem(&row))
		require.Equal(t, reason, i.Status.Conditions[0].Reason, "%+v", row)
	}
}
