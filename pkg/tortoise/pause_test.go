package tortoise

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// paused returns a network that was stopped before one layer, and has processed the layers before another in batches.
func paused(p Params, stopped, woke, batch wire.LayerID) *node {
	n := newNode(p)
	n.until(0, stopped)
	n.start()
	for first := n.disk.counted + 1; first < woke; first += batch {
		n.processAll(first, min(first+batch, woke)-1)
	}
	return n
}

func TestTallyAll_EqualsOneByOne(t *testing.T) {
	for _, majority := range []bool{true, false} {
		for _, hdist := range []uint32{2, 10} {
			p := restartParams(hdist)
			p.FollowsMajority = majority
			for stopped := wire.LayerID(6); stopped < 30; stopped++ {
				for _, missed := range []wire.LayerID{3, 14, 101} {
					requireSameInBatches(t, p, stopped, stopped+missed)
				}
			}
		}
	}
}

func requireSameInBatches(t *testing.T, p Params, stopped, woke wire.LayerID) {
	t.Helper()
	msg := fmt.Sprintf("layers %d to %d, hdist %d, majority %t", stopped, woke, p.Hdist, p.FollowsMajority)
	single := paused(p, stopped, woke, 1)
	batched := paused(p, stopped, woke, 64)
	require.Equal(t, single.t.Results(0, woke), batched.t.Results(0, woke), msg)
	single.until(woke, woke+40)
	batched.until(woke, woke+40)
	require.Greater(t, batched.Last(), woke, msg)
	batched.mustAgree(t, single, msg)
}

// A node that syncs has the ballots from after the pause before it counts the pause.
func TestTallyAll_VerifiesAgainAfterIdleLayers(t *testing.T) {
	const stopped, woke, end = 20, 120, 160
	n := paused(restartParams(2), stopped, woke, 1)
	n.until(woke, end)
	n.disk.counted = stopped - 1
	n.disk.index = n.index
	clear(n.disk.valid)
	synced, err := Restore(n.params, n.index, uncountedDisk{n.disk})
	require.NoError(t, err)
	require.Less(t, synced.Verified(), wire.LayerID(stopped))
	synced.TallyAll(stopped, end-1)
	require.Equal(t, n.t.Verified(), synced.Verified())
	require.Equal(t, n.t.Results(end-1, end-1), synced.Results(end-1, end-1))
}

// uncountedDisk has ballots in layers that are not counted yet.
type uncountedDisk struct{ *disk }

func (d uncountedDisk) LastCounted() wire.LayerID { return d.counted }

func TestPause_IsLimitedByTheCostOfABallot(t *testing.T) {
	needs.Time(t)
	const stopped, healing = 40, 24
	for woke, heals := range map[wire.LayerID]bool{maxChain - healing: true, maxChain + stopped: false} {
		n := paused(restartParams(2), stopped, woke, maxChain)
		n.until(woke, woke+healing)
		require.Equal(t, heals, n.Last() > woke, "woke in layer %d", woke)
	}
}
