package syncing

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

func TestSync_WaitsUntilPeersConfirmTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		n.doubted.Store(true)
		p := n.connect(everything, nil)
		n.start()
		pass(layerTime + time.Second)
		require.False(t, n.synced())
		require.Zero(t, p.Count(fetch.LayerBallots).Served+p.Count(fetch.EpochInfo).Served)
		n.doubted.Store(false)
		require.True(t, n.synced(), "a node that has missed nothing need not listen first")
	})
}

func TestSync_LayersOfTheFutureAreNoProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now-10)
		n.processed = now + 240
		n.connect(everything, nil)
		n.start()
		pass(time.Second)
		require.Equal(t, contract.GossipReply{
			Evidence: contract.EvidenceAwaited, ClockOffset: time.Hour,
		}, n.Status())
		n.lock.Lock()
		n.processed = now - 11
		n.lock.Unlock()
		n.await("synced", time.Minute, n.synced)
		require.Zero(t, n.lacks(now))
	})
}
