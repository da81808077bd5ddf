package node

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// The restored layer is read from the database, after the settings for peers were made.
func TestPeering_OfARestoredNetwork(t *testing.T) {
	before := network.Fastnet()
	settings := p2p.DefaultConfig(before)
	cfg := Config{Network: before, Live: &Live{Peers: &settings, Sync: &gossip.SyncConfig{Network: before}}}
	cfg.Network.Restored = 100
	peers, sync := peering(&cfg)
	require.Equal(t, cfg.Network, peers.Network)
	require.Equal(t, cfg.Network, sync.Network)
}
