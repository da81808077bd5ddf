package simulation

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// links are the properties of all connections.
type links struct {
	// latency is the shortest delay of a message, jitter the mean of what is added to it.
	latency, jitter time.Duration
	// loss and repeats are the shares of messages that are lost, and that arrive twice.
	loss, repeats float64
}

// maxDelay is the longest delay of a message: hare's rounds are longer than two hops.
const maxDelay = time.Second

func (l links) delay(rng *rand.Rand) time.Duration {
	return min(l.latency+time.Duration(rng.ExpFloat64()*float64(l.jitter)), maxDelay)
}

// message is a gossip message; nodes know it by its id. The network's lock guards it.
type message struct {
	topic contract.GossipTopic
	body  []byte
	id    wire.Hash32
	// fate generates its losses and delays.
	fate *rand.Rand
	// due is when it first arrives at each node.
	due map[*process]time.Time
	// accepted: a node relayed it.
	accepted bool
}

// origin is where and when messages are published.
type origin struct {
	node  int
	topic contract.GossipTopic
	layer wire.LayerID
}

// newMessage returns a message of this node. Its fate depends neither on its bytes nor on the messages
// of other origins, both of which depend on the order of goroutines.
func (p *process) newMessage(topic contract.GossipTopic, body []byte) *message {
	w := p.net
	from := origin{p.number, topic, w.calendar.LayerAt(p.now())}
	w.published[from]++
	key := wire.Sum(fmt.Append(nil, from, w.published[from]))
	return &message{
		topic: topic, body: body, id: wire.Sum([]byte(topic), body), due: make(map[*process]time.Time),
		fate: rand.New(rand.NewPCG(w.seed, binary.BigEndian.Uint64(key[:]))),
	}
}

// connected reports whether two nodes run in the same part of the network.
func (w *network) connected(a, b *node) bool {
	return a != b && a.online() && b.online() && a.part == b.part
}

// publish sends a new message to all peers.
func (p *process) publish(topic contract.GossipTopic, body []byte) {
	m := p.newMessage(topic, body)
	p.seen[m.id] = p.net.layer
	p.relay(m)
}

func (p *process) relay(m *message) {
	for _, to := range p.net.nodes {
		p.send(to, m)
	}
}

func (p *process) send(to *node, m *message) {
	w := p.net
	if p.running != p || !w.connected(p.node, to) {
		return
	}
	copies := 1
	if m.fate.Float64() < w.links.repeats {
		copies++
	}
	for range copies {
		if m.fate.Float64() >= w.links.loss {
			p.deliver(to.running, m, w.links.delay(m.fate))
		}
	}
}

// deliver leaves out copies that would not be the first: gossip filters them.
func (p *process) deliver(to *process, m *message, delay time.Duration) {
	_, known := to.seen[m.id]
	now, due := time.Now(), m.due[to]
	if known || due.After(now) && due.Before(now.Add(delay)) {
		return
	}
	m.due[to] = now.Add(delay)
	time.AfterFunc(delay, func() { to.receive(p, m) })
}

// receive has a new message validated, and relays it if it is valid.
func (p *process) receive(from *process, m *message) {
	w := p.net
	unlock := w.lock()
	_, known := p.seen[m.id]
	handlers := p.handlers
	if known || handlers == nil || p.running != p || p.ctx.Err() != nil || !w.connected(from.node, p.node) {
		unlock()
		return
	}
	p.seen[m.id] = w.layer
	unlock()
	result := handlers.Validate(p.ctx, from.name, m.topic, m.body)
	defer w.lock()()
	switch result.Action {
	case validation.Accept:
		m.accepted = true
		p.relay(m)
	case validation.Reject:
		p.ban(from.name, fmt.Sprintf("%s: %s %s", m.topic, result.Rule, result.Detail))
	case validation.Ignore:
		if m.topic == contract.TopicProposal {
			w.log(p.node, "proposal of %v not accepted: %s %s", from.node, result.Rule, result.Detail)
		}
	}
}
