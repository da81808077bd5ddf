package simulation

import (
	"bytes"
	"context"
	"io"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// host connects a process with its peers (gossip.Network).
type host struct{ *process }

// Run implements gossip.Network.
func (h host) Run(ctx context.Context, handlers gossip.Handlers) error {
	unlock := h.net.lock()
	h.handlers = &handlers
	unlock()
	<-ctx.Done()
	return nil
}

// Publish implements gossip.Network.
func (h host) Publish(topic contract.GossipTopic, body []byte) error {
	defer h.net.lock()()
	if h.running == h.process && !h.equivocate(topic, body) {
		h.publish(topic, body)
	}
	return nil
}

// SetReplicas implements gossip.Network. No node of a simulation has replicas.
func (host) SetReplicas([]string) {}

// Request implements gossip.Network.
func (h host) Request(ctx context.Context, name, protocol string, request []byte, read func(io.Reader) error) error {
	server, handlers := h.find(name)
	switch {
	case server == nil:
		return gossip.ErrNotConnected
	case protocol != peer.Hare4Protocol:
		h.requests.Connect(must(peer.ParseID(name)), server)
		return h.requests.Request(ctx, name, protocol, request, read)
	}
	if err := actor.Sleep(ctx, h.requests.Latency); err != nil {
		return err
	}
	var list bytes.Buffer
	if err := handlers.Serve[protocol](ctx, h.name, request, &list); err != nil {
		return err
	}
	return read(&list)
}

// find returns the server of a connected peer, and its handlers if it is a node.
func (h host) find(name string) (*peertest.Peer, *gossip.Handlers) {
	defer h.net.lock()()
	if l := h.liar(); l != nil && l.name == name {
		return &l.Peer, nil
	}
	for _, n := range h.net.nodes {
		if n.name == name && h.reaches(n) {
			return &n.server, n.running.handlers
		}
	}
	return nil, nil
}

func (h host) reaches(n *node) bool { return h.net.connected(h.node, n) && n.running.handlers != nil }

// Peers implements gossip.Network.
func (h host) Peers() (names []string) {
	defer h.net.lock()()
	for _, n := range h.net.nodes {
		if h.reaches(n) {
			names = append(names, n.name)
		}
	}
	if l := h.liar(); l != nil {
		names = append(names, l.name)
	}
	return names
}

// PubSubPeers implements gossip.Network.
func (h host) PubSubPeers() map[string]int { return nil }

// Clock implements gossip.Network.
func (h host) Clock() peer.ClockState {
	if h.unchecked.Load() {
		return peer.ClockState{}
	}
	offset := -time.Duration(h.ahead.Load())
	return peer.ClockState{Doubted: offset != 0, Offset: offset, Tolerance: 10 * time.Second}
}

// Describe implements gossip.Network.
func (h host) Describe() contract.HostReply { return contract.HostReply{} }

// Ban implements gossip.Network.
func (h host) Ban(name, rule string) {
	defer h.net.lock()()
	h.ban(name, rule)
}
