package p2p

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/gossip"
)

func block(t *testing.T, h *Host, text string) {
	require.NoError(t, os.WriteFile(filepath.Join(h.cfg.Dir, BlockFile), []byte(text), 0o600))
}

// It suffices that one of both blocks the other.
func TestBlocked_PeersAreDisconnectedUntilTheyAreAllowed(t *testing.T) {
	client, server := pair(t, unchanged, nil)
	for _, h := range []*Host{server, client} {
		other := map[*Host]*Host{server: client, client: server}[h]
		block(t, h, "# a test\n\n "+other.ID()+" # of both\nnobody\n")
		require.Eventually(t, func() bool { return len(client.Peers())+len(server.Peers()) == 0 }, patience, tick)
		require.Error(t, h.libp2p.Connect(t.Context(), other.libp2p.Peerstore().PeerInfo(other.libp2p.ID())))
		_ = other.libp2p.Connect(t.Context(), h.libp2p.Peerstore().PeerInfo(h.libp2p.ID())) // may only seem to succeed
		require.Eventually(t, func() bool { return len(client.Peers())+len(server.Peers()) == 0 }, patience, tick)
		block(t, h, "")
		require.Eventually(t, func() bool {
			return len(client.Peers()) == 1 && len(server.Peers()) == 1
		}, patience, tick)
	}
}

func TestBlocked_PeersStayBlockedAfterRestart(t *testing.T) {
	other := listen(t, localConfig(t))
	run(t, other, gossip.Handlers{})
	c := localConfig(t)
	require.NoError(t, os.WriteFile(filepath.Join(c.Dir, BlockFile), []byte(other.ID()), 0o600))
	h := listen(t, c)
	require.Error(t, h.libp2p.Connect(t.Context(), other.libp2p.Peerstore().PeerInfo(other.libp2p.ID())))
	require.NoError(t, os.Remove(filepath.Join(c.Dir, BlockFile)))
	run(t, h, gossip.Handlers{})
	require.Eventually(t, func() bool {
		return h.libp2p.Connect(t.Context(), other.libp2p.Peerstore().PeerInfo(other.libp2p.ID())) == nil
	}, patience, tick)
}
