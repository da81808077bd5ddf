package p2p

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

var (
	errNotRunning = errors.New("p2p host is not running")
	errNoTopic    = errors.New("topic is not used on this network")
	errNoMesh     = errors.New("no peer relays the topic yet")
)

// envelopeBytes is the room for what surrounds a message's data on the wire.
const envelopeBytes = 64

// pubsubs is gossip while Run runs.
type pubsubs struct {
	ctx    context.Context //nolint:containedctx // of Run, for messages that are published
	topics map[contract.GossipTopic]*pubsub.Topic
	mesh   *mesh
}

// startPubSub joins the network's topics (spec 08 §4).
func (h *Host) startPubSub(ctx context.Context, validate validateFunc) (*pubsubs, error) {
	names := topics.Names(&h.cfg.Network)
	v := h.newValidator(names, validate)
	p := &pubsubs{ctx: ctx, topics: make(map[contract.GossipTopic]*pubsub.Topic), mesh: newMesh(names, h.metrics, v)}
	if h.cfg.DisablePubSub {
		return p, nil
	}
	host := guarded{h.libp2p, ctx, h.cfg.MaxMessageSize, h.gate.floods.now, h.addExcess}
	router := newRouter(host)
	options := append(h.gossipOptions(), router.WithDefaultTagTracer(), pubsub.WithRawTracer(p.mesh), onlyTopics(names),
		pubsub.WithAppSpecificRpcInspector(v.inspect))
	gossip, err := pubsub.NewGossipSubWithRouter(ctx, host, router, options...)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	for topic, name := range names {
		if err := gossip.RegisterTopicValidator(name, v.run,
			pubsub.WithValidatorConcurrency(h.cfg.libraryThrottle())); err != nil {
			return nil, fmt.Errorf("gossip topic %s: %w", topic, err)
		}
		joined, err := gossip.Join(name)
		if err != nil {
			return nil, fmt.Errorf("gossip topic %s: %w", topic, err)
		}
		if _, err := joined.Relay(); err != nil {
			return nil, fmt.Errorf("gossip topic %s: %w", topic, err)
		}
		p.topics[topic] = joined
	}
	return p, nil
}

// Publish implements gossip.Network. While no peer would relay the message it fails,
// unless this node may be alone.
func (h *Host) Publish(topic contract.GossipTopic, body []byte) error {
	p := h.pubsub.Load()
	if p == nil {
		return errNotRunning
	}
	joined := p.topics[topic]
	switch {
	case h.cfg.DisablePubSub:
		return nil
	case joined == nil:
		return fmt.Errorf("%w: %s", errNoTopic, topic)
	case len(body) > h.cfg.MaxMessageSize-envelopeBytes:
		return fmt.Errorf("%w: %d bytes on %s", gossip.ErrTooLong, len(body), topic)
	case h.cfg.MinPeers > 0 && !h.reachesAnyPeer(p.mesh, joined):
		return fmt.Errorf("%w: %s", errNoMesh, topic)
	}
	return joined.Publish(p.ctx, body)
}

// reachesAnyPeer reports whether a peer would receive a message of a topic, in the mesh or outside of it.
func (h *Host) reachesAnyPeer(m *mesh, topic *pubsub.Topic) bool {
	if !slices.ContainsFunc(h.libp2p.Network().Peers(), h.isPeer) { // the mesh may have only replicas
		return false
	}
	if m.size(topic.String()) > 0 {
		return true
	}
	return slices.ContainsFunc(topic.ListPeers(), func(p libpeer.ID) bool {
		return h.gate.direct[p] || h.cfg.Bootnode || h.cfg.Flood
	})
}
