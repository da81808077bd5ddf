package system

import (
	"encoding/json"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The node is down for all of epoch 3, after its registration in epoch 2 and until that of epoch 4 has closed. Its PoET
// stays up. Then an operator stops smeshing, which changes none of the earlier reasons.
func TestStopped_EachLossHasItsReason(t *testing.T) {
	needs.Suite(t)
	harness.Program(t)
	params := network.Standalone()
	params.LayersPerEpoch, params.LayerDuration = harness.QuickPerEpoch, 4*time.Second
	params.Poet.PhaseShift, params.Poet.CycleGap = 20*time.Second, 15*time.Second
	params.Genesis.Time = time.Now().Add(15 * time.Second).Truncate(time.Second).UTC()
	poet := harness.NewPoET(t, params)
	poet.Start()
	servers, err := json.Marshal([]map[string]string{{"address": poet.URL()}})
	require.NoError(t, err)
	s := harness.NewStandalone(t, "--identities", "1", "--poet-listener", "", "--poet-servers", string(servers),
		"--genesis-time", params.Genesis.Time.Format(time.RFC3339), "--layer-duration", "4s",
		"--phase-shift", "20s", "--cycle-gap", "15s", "--grace-period", "12s")
	awaitEndOfRegistration := func(epoch wire.EpochID) {
		closes := params.Clock().Start(params.FirstLayer(epoch)).Add(params.Poet.PhaseShift)
		<-time.After(time.Until(closes.Add(time.Second)))
	}
	s.Start()
	s.AwaitPublished(2, 1)
	awaitEndOfRegistration(2)
	s.Interrupt()
	awaitEndOfRegistration(4)
	s.Start()

	node := pb.NewNodeServiceClient(s.Operator())
	history := func(last uint32) []*pb.IdentityEpoch {
		reply, err := node.GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "local.key", Epoch: last})
		require.NoError(t, err)
		return reply.Epochs
	}
	// reasons returns why the ATXs for the epochs 4 to 7 were missed.
	reasons := func() (all [4]string) {
		for _, epoch := range history(7) {
			if epoch.Epoch >= 4 {
				all[epoch.Epoch-4] = epoch.Missed
			}
		}
		return all
	}
	waiter := harness.Waiter{Test: t, Timeout: 2 * time.Minute, Interval: 200 * time.Millisecond}
	waiter.Await("the losses are stored", func() bool { return reasons()[2] != "" })
	require.Equal(t, [4]string{"node_down", "node_down", "node_down", ""}, reasons())

	_, err = v1.NewSmesherServiceClient(s.Operator()).StopSmeshing(t.Context(), new(v1.StopSmeshingRequest))
	require.NoError(t, err)
	waiter.Await("the next ATX is missed", func() bool { return reasons()[3] != "" })
	require.Equal(t, [4]string{"node_down", "node_down", "node_down", "stopped"}, reasons())

	interrupted := history(2)[0].Eligibilities
	require.Positive(t, interrupted.GetRewarded())
	require.Len(t, interrupted.Losses, 1)
	require.Equal(t, "node_down", interrupted.Losses[0].Reason)
}
