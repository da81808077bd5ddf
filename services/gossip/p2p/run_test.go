package p2p

import (
	"context"
	"testing"

	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/gossip"
)

func TestRun_EndsWhenAListenerFails(t *testing.T) {
	t.Parallel()
	h := listen(t, localConfig(t))
	listeners := h.libp2p.Network().(*swarm.Swarm)
	listeners.ListenClose(listeners.ListenAddresses()...)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	require.ErrorIs(t, h.Run(ctx, gossip.Handlers{}), errListenerClosed)
}
