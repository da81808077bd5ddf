package p2p

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/gossip"
)

// The host knows only the id of the peer that it pings.
func TestPing_FindsPeersInTheDHT(t *testing.T) {
	c := localConfig(t)
	c.DisableDHT = false
	bootnode := listen(t, c)
	run(t, bootnode, gossip.Handlers{})
	c.Dir, c.Bootnodes, c.MinPeers = t.TempDir(), bootnode.Addrs(), 1
	other := listen(t, c)
	run(t, other, gossip.Handlers{})
	c.Dir, c.PingPeers, c.PingInterval = t.TempDir(), []string{"nobody", other.ID()}, 10*time.Millisecond
	h := listen(t, c)
	run(t, h, gossip.Handlers{})
	require.Eventually(t, func() bool {
		return h.libp2p.Peerstore().LatencyEWMA(other.libp2p.ID()) > 0
	}, patience, tick)
	require.True(t, h.libp2p.ConnManager().IsProtected(other.libp2p.ID(), ""))
}
