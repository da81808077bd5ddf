package simulation

import (
	"encoding/binary"
	"time"

	"github.com/smeshery/smeshery/pkg/codec"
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

// message is a gossip message; nodes know it by its id.
type message struct {
	topic string
	body  []byte
	id    wire.Hash32
	// accepted: a node relayed it.
	accepted bool
}

func newMessage(topic string, body []byte) *message {
	return &message{topic: topic, body: body, id: wire.Sum([]byte(topic), body)}
}

// connected reports whether two nodes run in the same part of the network.
func (w *network) connected(a, b *node) bool {
	return a != b && a.online() && b.online() && a.part == b.part
}

// publish sends a message of a node to all its peers.
func (w *network) publish(from *node, m *message) {
	from.seen[m.id] = from.layer()
	for _, to := range w.nodes {
		w.send(from, to, m)
	}
}

func (w *network) send(from, to *node, m *message) {
	if !w.connected(from, to) {
		return
	}
	copies := 1
	if w.rng.Float64() < w.links.repeats {
		copies++
	}
	for range copies {
		if w.rng.Float64() >= w.links.loss {
			w.deliver(from, to, m)
		}
	}
}

func (w *network) deliver(from, to *node, m *message) {
	delay := w.links.latency + time.Duration(w.rng.ExpFloat64()*float64(w.links.jitter))
	life := to.life
	w.at(w.now.Add(min(delay, maxDelay)), func() {
		if to.life == life && w.connected(from, to) {
			to.receive(from, m)
		}
	})
}

// receive validates a new message, and relays it if it is valid.
func (n *node) receive(from *node, m *message) {
	n.net.digest = wire.Sum(n.net.digest[:], m.id[:],
		binary.BigEndian.AppendUint64([]byte{byte(n.number)}, uint64(n.net.now.UnixNano())))
	if _, known := n.seen[m.id]; known {
		return
	}
	n.seen[m.id] = n.layer()
	if next := n.net.calendar.Start(n.layer() + 1); m.topic == topicProposal && m.layer() > n.layer() &&
		next.Sub(n.now()) < maxEarly {
		n.set(&timer{do: func() { n.relay(from, m) }}, next) // the peer's clock is ahead
		return
	}
	n.relay(from, m)
}

// maxEarly is for how long a proposal waits for its layer.
const maxEarly = time.Second

// layer returns the layer of a proposal, which is its first field.
func (m *message) layer() (layer wire.LayerID) {
	_, _ = codec.DecodePrefix(m.body, &layer)
	return layer
}

func (n *node) relay(from *node, m *message) {
	if n.validate(from, m) == validation.Accept {
		m.accepted = true
		n.net.publish(n, m)
	}
}

// peers returns the connected nodes, the preferred one first. Each node has another order.
func (n *node) peers(first *node) (out []*node) {
	if first != nil && n.net.connected(n, first) {
		out = append(out, first)
	}
	for i := range n.net.nodes {
		if p := n.net.nodes[(n.number+i)%len(n.net.nodes)]; p != first && n.net.connected(n, p) {
			out = append(out, p)
		}
	}
	return out
}
