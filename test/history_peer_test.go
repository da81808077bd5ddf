package test

import (
	"context"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/peerhost"
)

// serve serves the history through a peer until stop is called, and returns the peer's address.
func (h *history) serve(p *peertest.Peer) (address string, stop func()) {
	p.Store = h
	host, err := peerhost.Listen(h.params, h.t.TempDir())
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

// EpochATXs implements fetch.Store.
func (h *history) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	return fetch.IDsOf(h.atxs[publish]), nil
}

// MaliciousIDs implements fetch.Store.
func (h *history) MaliciousIDs() (fetch.IDs, error) { return fetch.IDsOf[wire.NodeID](nil), nil }

// Ballots implements fetch.Store.
func (h *history) Ballots(layer wire.LayerID) ([]wire.BallotID, error) { return h.ballots[layer], nil }

// AggregatedHashes implements fetch.Store.
func (h *history) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return nil, nil
}

// Certificates implements fetch.Store.
func (h *history) Certificates(wire.LayerID) ([]fetch.CertificateRow, error) { return nil, nil }

// Certificate implements fetch.Store.
func (h *history) Certificate(wire.LayerID, wire.BlockID) ([]byte, error) { return nil, nil }

// Parts implements fetch.Store.
func (h *history) Parts(_ wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		if raw, ok := h.objects[key]; ok {
			parts[key] = fetch.Part{Size: len(raw), Data: raw[min(offset, len(raw)):min(offset+length, len(raw))]}
		}
	}
	return parts, nil
}
