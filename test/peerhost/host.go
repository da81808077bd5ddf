package peerhost

import (
	"context"
	"io"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// Listen returns a host that dials no peer, and sends its messages to all that are connected. dir has its key.
func Listen(params network.Params, dir string) (*p2p.Host, error) {
	cfg := p2p.Config(config.Defaults().Host(params))
	cfg.Dir = dir
	cfg.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	cfg.PrivateNetwork = true
	cfg.DisableNATPort = true
	cfg.DisableDHT = true
	cfg.Flood = true
	cfg.Requests.Servers = make(map[string]peer.Rate)
	for _, protocol := range fetch.Protocols() { // the peer sets the limits
		cfg.Requests.Servers[protocol] = peer.Rate{Queue: 10_000, Requests: 10_000, Interval: time.Second}
	}
	return p2p.Listen(cfg, p2p.Deps{})
}

// Handlers have p serve all requests, and pass gossip to receive without relaying it.
func Handlers(p *peertest.Peer, receive func(contract.GossipTopic, []byte)) gossip.Handlers {
	handlers := gossip.Handlers{
		Validate: func(_ context.Context, _ string, topic contract.GossipTopic, body []byte) validation.Result {
			receive(topic, body)
			return validation.Result{Action: validation.Ignore}
		},
		Serve: make(map[string]gossip.ServeFunc),
	}
	for _, protocol := range fetch.Protocols() {
		handlers.Serve[protocol] = func(ctx context.Context, _ string, request []byte, response io.Writer) error {
			return p.Serve(ctx, protocol, request, response)
		}
	}
	return handlers
}
