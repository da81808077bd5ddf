package p2p

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
)

// maxPending limits the messages in validation of each topic but ATXs. The share of a single peer, which
// is half of it, has room for all proposals of a layer.
const maxPending = 8192

type validateFunc = func(ctx context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result

// validator has the messages of peers validated. Each peer has a share of the messages of each topic that are
// in validation, and of their memory (docs/design/consensus.md).
type validator struct {
	host     *Host
	validate validateFunc
	topics   map[string]*pending // by their names in the network

	mu    sync.Mutex // for the shares of topics, too
	bytes *shares
}

// pending has the messages of a topic that are in validation.
type pending struct {
	topic    contract.GossipTopic
	messages *shares
	lanes    *lanes
}

func (h *Host) newValidator(names map[contract.GossipTopic]string, validate validateFunc) *validator {
	c := &h.cfg
	v := &validator{host: h, validate: validate, topics: make(map[string]*pending)}
	v.bytes = newShares(cmp.Or(c.MaxBytes, 128<<20))
	for topic, name := range names {
		limit := maxPending
		if topic == contract.TopicATX {
			limit = c.ATXThrottle
		}
		v.topics[name] = &pending{topic, newShares(int64(min(limit, c.Throttle))), newLanes(width(topic), h.connected)}
	}
	return v
}

// inspect removes the messages above a peer's share from its RPC. Gossip has not marked them as seen yet,
// so that they are still accepted from other peers.
func (v *validator) inspect(from libpeer.ID, rpc *pubsub.RPC) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	rpc.Publish = slices.DeleteFunc(rpc.Publish, func(m *pb.Message) bool {
		p := v.topics[m.GetTopic()]
		excess := p != nil && (p.messages.exhausted(from) || v.bytes.exhausted(from))
		if excess {
			v.host.metrics.messages.WithLabelValues(string(p.topic), throttled).Inc()
		}
		return excess
	})
	return nil
}

// duplicate is called for each further copy of a message.
func (v *validator) duplicate(m *pubsub.Message) {
	if p := v.topics[m.GetTopic()]; p != nil {
		p.lanes.duplicate(m.ReceivedFrom, m.ID)
	}
}

// run has a peer's message validated. Validation is a request to another service, so it is asynchronous
// for every topic.
func (v *validator) run(ctx context.Context, from libpeer.ID, m *pubsub.Message) pubsub.ValidationResult {
	h := v.host
	p := v.topics[m.GetTopic()]
	if from == h.libp2p.ID() {
		return pubsub.ValidationAccept // its owner validated it
	}
	const add, remove = 1, -1
	v.changeShares(p, from, m, add)
	defer v.changeShares(p, from, m, remove)
	defer func(start time.Time) {
		h.metrics.validate.WithLabelValues(string(p.topic)).Observe(time.Since(start).Seconds())
	}(time.Now())
	var result validation.Result
	p.lanes.do(ctx, from, m.ID, len(m.Data), func(sender libpeer.ID) {
		h.calls.do(h.log, func() { result = v.validate(ctx, sender.String(), p.topic, m.Data) })
	})
	switch result.Action {
	case validation.Accept:
		return pubsub.ValidationAccept
	case validation.Reject:
		h.disconnect(from, result.Rule)
		return pubsub.ValidationReject
	default:
		return pubsub.ValidationIgnore
	}
}

// changeShares adds a message to a peer's shares, or removes it if sign is -1.
func (v *validator) changeShares(p *pending, from libpeer.ID, m *pubsub.Message, sign int64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	p.messages.add(from, sign)
	v.bytes.add(from, sign*int64(len(m.Data)))
}
