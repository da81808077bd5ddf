package syncing

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

func TestHistories_OnlyADifferenceInAnEvictedLayerIsAFork(t *testing.T) {
	const evicted = 100
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		n.evicted = evicted
		for i, fork := range []wire.LayerID{0, evicted - 10, evicted, evicted + 1} {
			store := n.history.holdings(everything)
			store.fork = fork
			n.network.Connect(peertest.ID(i), &peertest.Peer{Store: store})
		}
		n.start()
		pass(2 * layerTime)
		view := n.Report().Network
		require.EqualValues(t, evicted, view.ComparedLayer)
		require.EqualValues(t, 4, view.ComparedPeers)
		require.EqualValues(t, 2, view.ForkedPeers)
		require.Positive(t, view.Voting)

		n.network.Disconnect(peertest.ID(1))
		n.network.Disconnect(peertest.ID(2))
		pass(2 * layerTime)
		require.Zero(t, n.Report().Network.ForkedPeers)
	})
}
