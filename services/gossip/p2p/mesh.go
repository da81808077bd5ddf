package p2p

import (
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/smeshery/smeshery/internal/contract"
)

// mesh follows which peers relay each topic to and for this node, and counts their messages.
type mesh struct {
	untraced
	metrics   *hostMetrics
	validator *validator
	names     map[string]contract.GossipTopic
	mu        sync.Mutex
	topics    map[string]map[libpeer.ID]struct{}
	versions  map[libpeer.ID]protocol.ID
}

func newMesh(names map[contract.GossipTopic]string, metrics *hostMetrics, v *validator) *mesh {
	m := &mesh{
		metrics: metrics, validator: v,
		names: make(map[string]contract.GossipTopic), topics: make(map[string]map[libpeer.ID]struct{}),
		versions: make(map[libpeer.ID]protocol.ID),
	}
	for topic, name := range names {
		m.names[name] = topic
	}
	return m
}

func (m *mesh) size(topic string) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.topics[topic])
}

// Graft implements pubsub.RawTracer.
func (m *mesh) Graft(p libpeer.ID, topic string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.topics[topic] == nil {
		m.topics[topic] = make(map[libpeer.ID]struct{})
	}
	m.topics[topic][p] = struct{}{}
}

// Prune implements pubsub.RawTracer.
func (m *mesh) Prune(p libpeer.ID, topic string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.topics[topic], p)
}

// PubSubPeers implements gossip.Network.
func (h *Host) PubSubPeers() map[string]int {
	p := h.pubsub.Load()
	if p == nil {
		return nil
	}
	p.mesh.mu.Lock()
	defer p.mesh.mu.Unlock()
	counts := make(map[string]int)
	for _, version := range p.mesh.versions {
		counts[string(version)]++
	}
	return counts
}

// OnNewOutboundStream implements pubsub.RawTracer.
func (m *mesh) OnNewOutboundStream(p libpeer.ID, version protocol.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.versions[p] = version
}

// OnClosedOutboundStream implements pubsub.RawTracer.
func (m *mesh) OnClosedOutboundStream(p libpeer.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.versions, p)
	for _, peers := range m.topics {
		delete(peers, p)
	}
}

// DeliverMessage implements pubsub.RawTracer.
func (m *mesh) DeliverMessage(message *pubsub.Message) { m.count(message, accepted) }

// DuplicateMessage implements pubsub.RawTracer.
func (m *mesh) DuplicateMessage(message *pubsub.Message) {
	m.count(message, duplicate)
	m.validator.duplicate(message)
}

// RejectMessage implements pubsub.RawTracer.
func (m *mesh) RejectMessage(message *pubsub.Message, reason string) {
	switch reason {
	case pubsub.RejectValidationIgnored:
		m.count(message, ignored)
	case pubsub.RejectValidationThrottled, pubsub.RejectValidationQueueFull:
		m.count(message, throttled)
	default:
		m.count(message, rejected)
	}
}

// DropRPC implements pubsub.RawTracer.
func (m *mesh) DropRPC(rpc *pubsub.RPC, _ libpeer.ID) {
	m.metrics.unsent.Add(float64(len(rpc.GetPublish())))
}

func (m *mesh) count(message *pubsub.Message, outcome string) {
	if topic, ok := m.names[message.GetTopic()]; ok && message.ReceivedFrom != m.metrics.host.libp2p.ID() {
		m.metrics.messages.WithLabelValues(string(topic), outcome).Inc()
	}
}

// untraced has the methods of pubsub.RawTracer that mesh does not need.
type untraced struct{}

func (untraced) Join(string)                          {}
func (untraced) Leave(string)                         {}
func (untraced) ValidateMessage(*pubsub.Message)      {}
func (untraced) ThrottlePeer(libpeer.ID)              {}
func (untraced) RecvRPC(*pubsub.RPC)                  {}
func (untraced) SendRPC(*pubsub.RPC, libpeer.ID)      {}
func (untraced) UndeliverableMessage(*pubsub.Message) {}

func (untraced) SendRPCCompleted(*pubsub.RPC, libpeer.ID, time.Duration) {}
