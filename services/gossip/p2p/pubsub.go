package p2p

import (
	"context"
	"errors"
	"fmt"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
)

var (
	errNotRunning = errors.New("p2p host is not running")
	errNoTopic    = errors.New("topic is not used on this network")
	errTooLong    = errors.New("message exceeds the size limit")
	errNoMesh     = errors.New("no peer relays the topic yet")
)

// envelope is the room for what surrounds a message's data on the wire.
const envelope = 64

type validateFunc = func(ctx context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result

// pubsubs is gossip while Run runs.
type pubsubs struct {
	ctx    context.Context //nolint:containedctx // of Run, for messages that are published
	topics map[contract.GossipTopic]*pubsub.Topic
	mesh   *mesh
}

// startPubSub joins the network's topics (spec 08 §4).
func (h *Host) startPubSub(ctx context.Context, validate validateFunc) (*pubsubs, error) {
	names := topicNames(&h.cfg.Network)
	p := &pubsubs{ctx: ctx, topics: make(map[contract.GossipTopic]*pubsub.Topic), mesh: newMesh(names, h.metrics)}
	if h.cfg.Gossip.Disable {
		return p, nil
	}
	host := guarded{h.libp2p, ctx, h.cfg.Gossip.MaxMessageSize, h.gate.floods.now, h.exceed}
	router := newRouter(host)
	options := append(h.gossipOptions(), router.WithDefaultTagTracer(), pubsub.WithRawTracer(p.mesh), onlyTopics(names))
	gossip, err := pubsub.NewGossipSubWithRouter(ctx, host, router, options...)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	for topic, name := range names {
		if err := gossip.RegisterTopicValidator(name, h.validator(topic, validate),
			pubsub.WithValidatorConcurrency(h.concurrency(topic))); err != nil {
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

// concurrency returns how many messages of a topic are validated at a time.
func (h *Host) concurrency(topic contract.GossipTopic) int {
	if topic == contract.TopicATX {
		return h.cfg.Gossip.ATXThrottle
	}
	return 1024
}

// validator has a peer's message validated. Validation is a request to another service,
// so it is asynchronous for every topic.
func (h *Host) validator(topic contract.GossipTopic, validate validateFunc) pubsub.ValidatorEx {
	return func(ctx context.Context, from libpeer.ID, m *pubsub.Message) pubsub.ValidationResult {
		if from == h.libp2p.ID() {
			return pubsub.ValidationAccept // its owner validated it
		}
		size := int64(len(m.Data))
		if !h.validating.TryAcquire(size) {
			return pubsub.ValidationIgnore
		}
		defer h.validating.Release(size)
		defer func(start time.Time) {
			h.metrics.validate.WithLabelValues(string(topic)).Observe(time.Since(start).Seconds())
		}(time.Now())
		var result validation.Result
		h.calls.do(h.log, func() { result = validate(ctx, from.String(), topic, m.Data) })
		switch result.Action {
		case validation.Accept:
			return pubsub.ValidationAccept
		case validation.Reject:
			h.disconnect(from, result.Rule)
			return pubsub.ValidationReject
		}
		return pubsub.ValidationIgnore
	}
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
	case h.cfg.Gossip.Disable:
		return nil
	case joined == nil:
		return fmt.Errorf("%w: %s", errNoTopic, topic)
	case len(body) > h.cfg.Gossip.MaxMessageSize-envelope:
		return fmt.Errorf("%w: %d bytes on %s", errTooLong, len(body), topic)
	case h.needsMesh() && p.mesh.size(joined.String()) == 0:
		return fmt.Errorf("%w: %s", errNoMesh, topic)
	}
	return joined.Publish(p.ctx, body)
}

// needsMesh reports whether messages reach peers through the mesh only.
func (h *Host) needsMesh() bool {
	return h.cfg.MinPeers > 0 && !h.cfg.Bootnode && !h.cfg.Gossip.Flood && len(h.direct) == 0
}
