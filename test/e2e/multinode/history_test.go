package multinode

import (
	"context"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/peerhost"
	"github.com/smeshery/smeshery/test/signedhistory"
)

// history is a generated history in a test.
type history struct {
	*signedhistory.History
	t *testing.T
}

func newHistory(t *testing.T, epochs, identities int) *history {
	return &history{signedhistory.New(network.Fastnet(), epochs, identities), t}
}

// serve serves the history through a peer until stop is called, and returns the peer's address.
func (h *history) serve(p *peertest.Peer) (address string, stop func()) {
	p.Store = h
	host, err := peerhost.Listen(h.Params, h.t.TempDir())
	require.NoError(h.t, err)
	handlers := peerhost.Handlers(p, func(contract.GossipTopic, []byte) {})
	return host.Addrs()[0], runHost(h.t, host, handlers)
}

// runHost runs a host until stop is called or the test ends.
func runHost(t *testing.T, host *p2p.Host, handlers gossip.Handlers) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- host.Run(ctx, handlers) }()
	stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(t, <-ended)
	})
	t.Cleanup(stop)
	return stop
}
