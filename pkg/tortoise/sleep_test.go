package tortoise

import (
	"fmt"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// slept is a network after it was stopped for some layers.
type slept struct {
	*node
	// before has the applied blocks when it stopped.
	before map[wire.LayerID]wire.BlockID
	// healed is the number of layers until all layers are applied again and have blocks.
	healed int
}

// sleep crashes a node after a write and restarts it some layers later. Work in
// progress is lost.
func sleep(t *testing.T, p Params, coin func(wire.LayerID) bool, at int, layers wire.LayerID) slept {
	t.Helper()
	n := newNode(p)
	n.coin, n.crashAt = coin, at
	layer, crashed := n.until(0, wire.EpochID(4).FirstLayer(p.LayersPerEpoch))
	require.True(t, crashed)
	s := slept{node: n, before: maps.Clone(n.applied)}
	n.start()
	woke := layer + layers
	end := max(woke, p.EffectiveGenesis) + 8*wire.LayerID(p.LayersPerEpoch)
	for l := woke; l < end; l++ {
		_, crashed = n.until(l, l+1)
		require.False(t, crashed)
		if n.Last() != l || wire.IsZero(n.applied[l]) {
			s.healed = int(l+1) - int(woke)
		}
	}
	return s
}

// moments returns the number of writes in the first four epochs.
func moments(p Params) int {
	n := newNode(p)
	n.until(0, wire.EpochID(4).FirstLayer(p.LayersPerEpoch))
	return n.writes
}

// TestSleep_RetainsBlocksOfStandaloneNetwork stops a network of one node after any write
// of the first four epochs. All applied blocks must be retained, and new blocks must
// follow.
func TestSleep_RetainsBlocksOfStandaloneNetwork(t *testing.T) {
	p := restartParams(2)
	p.FollowsMajority = true
	for _, layers := range []wire.LayerID{1, 2, 3, 7, 30} {
		for at := 1; at <= moments(p); at++ {
			msg := fmt.Sprintf("asleep for %d layers after write %d", layers, at)
			s := sleep(t, p, func(wire.LayerID) bool { return false }, at, layers)
			require.Empty(t, s.reverted, msg)
			for l, block := range s.before {
				require.Equal(t, block, s.applied[l], "%s: layer %d", msg, l)
			}
			require.LessOrEqual(t, s.healed, 4*int(p.LayersPerEpoch), msg)
		}
	}
}

// TestSleep_CoinDecidesInSharedNetwork shows what the protocol requires in a network of
// many nodes that were all stopped for longer than hdist: the weak coin decides on the
// last two blocks, for which there are no votes (spec 06 §9.9). Older ones are
// retained.
func TestSleep_CoinDecidesInSharedNetwork(t *testing.T) {
	p := restartParams(2)
	for _, heads := range []bool{true, false} {
		reverted := 0
		for at := 1; at <= moments(p); at++ {
			s := sleep(t, p, func(wire.LayerID) bool { return heads }, at, 7)
			last := highest(s.before, func(id wire.BlockID) bool { return !wire.IsZero(id) })
			for l, block := range s.before {
				if l+1 < last {
					require.Equal(t, block, s.applied[l], "asleep after write %d: layer %d", at, l)
				}
			}
			reverted += len(s.reverted)
		}
		require.Equal(t, heads, reverted == 0, "the coin is heads: %t, reverted: %d", heads, reverted)
	}
}
