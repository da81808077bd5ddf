package failover

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Each fault lasts for an epoch, and so for a whole window of the PoET. It has a network of its own, whose peer says
// what the node has earned.
func TestMachines(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	faults := []harness.Fault{
		harness.UplinkCut, harness.ClockBehind, harness.ClockAhead, harness.LogNotRead, harness.HungActor,
	}
	for i, fault := range faults {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			m := machines{harness.StartMachines(t, i+1)}
			epoch := m.awaitATXs(t) + 1
			first := m.Network.FirstLayer(epoch)
			end := m.Network.FirstLayer(epoch + 2) // the machine's return must cost nothing either

			m.sleepUntil(first, -time.Second)
			repair := m.Inject(fault)
			m.sleepUntil(m.Network.FirstLayer(epoch+1), -time.Second)
			repair()
			m.sleepUntil(end, 0)

			var lost []wire.LayerID
			for layer := first; layer < end; layer++ {
				if rewarded := m.rewardedIn(layer); rewarded < len(m.Identities) {
					t.Logf("%d identities are rewarded in layer %d", rewarded, layer)
					lost = append(lost, layer)
				}
			}
			t.Logf("result: machine, %s from layer %d: lost %d layers", fault, first, len(lost))
			assert.LessOrEqual(t, len(lost), 1)
			m.Peer.RequireOneATXEach(uint32(epoch), len(m.Identities)+1)
			m.Peer.RequireOneATXEach(uint32(epoch+1), len(m.Identities)+1)
			m.Peer.RequireNoneMalicious()
		})
	}
}

type machines struct{ *harness.Machines }

func (m machines) sleepUntil(layer wire.LayerID, offset time.Duration) {
	<-time.After(time.Until(m.Network.Clock().Start(layer).Add(offset)))
}

// awaitATXs returns the first epoch in which all identities have published, shortly before its end. On a busy machine,
// initial proofs miss the first round.
func (m machines) awaitATXs(t *testing.T) wire.EpochID {
	for epoch := wire.EpochID(1); ; epoch++ {
		m.sleepUntil(m.Network.FirstLayer(epoch+1), -5*time.Second)
		if len(m.Peer.SmeshersIn(uint32(epoch))) == len(m.Identities)+1 {
			return epoch
		}
		require.Less(t, int(epoch), 3, "ATXs are missing, without any fault")
	}
}

// rewardedIn returns how many identities of the node are rewarded in a layer.
func (m machines) rewardedIn(layer wire.LayerID) (count int) {
	rewards := m.Peer.Rewards(uint32(layer), uint32(layer))
	for _, identity := range m.Identities {
		isOwn := func(r harness.Reward) bool { return wire.NodeID(r.Smesher) == identity.Key.NodeID() }
		if slices.ContainsFunc(rewards, isOwn) {
			count++
		}
	}
	return count
}
