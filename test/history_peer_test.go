package test

import (
	"context"
	"io"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// serve serves the history as a peer until stop is called, and returns the peer's address.
func (h *history) serve() (address string, stop func()) {
	cfg := p2p.DefaultConfig(h.params)
	cfg.Dir, cfg.Listen = h.t.TempDir(), []string{"/ip4/127.0.0.1/tcp/0"}
	cfg.PrivateNetwork, cfg.DisableNATPort, cfg.DisableDHT = true, true, true
	// This peer serves at the rates of a Smeshery node, which are settings. A host alone has go-spacemesh's.
	settings, _, err := config.Resolve(config.Input{Optional: true})
	require.NoError(h.t, err)
	cfg.Requests.Servers = make(map[string]peer.Rate)
	for protocol, s := range settings.Fetch.Servers {
		cfg.Requests.Servers[protocol] = peer.Rate{Queue: s.Queue, Requests: s.Requests, Interval: s.Interval}
	}
	host, err := p2p.Listen(cfg, p2p.Deps{})
	require.NoError(h.t, err)
	handlers := gossip.Handlers{
		Validate: func(context.Context, string, contract.GossipTopic, []byte) validation.Result {
			return validation.Result{Action: validation.Ignore}
		},
		Serve: make(map[string]gossip.ServeFunc),
	}
	for _, protocol := range fetch.Protocols() {
		handlers.Serve[protocol] = func(_ context.Context, _ string, request []byte, response io.Writer) error {
			_, err := (&fetch.Server{Store: h, Streaming: true}).Serve(response, protocol, request)
			return err
		}
	}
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
