package gossiptest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// Hub connects all its nodes with each other, in memory.
type Hub struct {
	mu    sync.Mutex
	nodes map[string]*Node // running nodes by peer id
	// cut has the pairs of nodes that are disconnected, in both orders.
	cut map[[2]string]bool
}

// Node is the network of one node of a Hub.
type Node struct {
	hub *Hub
	id  string
	// replicas is guarded by the lock of the hub.
	replicas []string

	handlers gossip.Handlers
	ctx      context.Context //nolint:containedctx // of Run, for handlers
	working  sync.WaitGroup
}

// Join returns the network of a new node. It is connected while it runs.
func (h *Hub) Join(id string) *Node { return &Node{hub: h, id: id} }

// Run implements gossip.Network.
func (n *Node) Run(ctx context.Context, handlers gossip.Handlers) error {
	n.ctx = ctx
	n.handlers = handlers
	n.hub.mu.Lock()
	if n.hub.nodes == nil {
		n.hub.nodes = make(map[string]*Node)
	}
	n.hub.nodes[n.id] = n
	n.hub.mu.Unlock()
	<-ctx.Done()
	n.hub.mu.Lock()
	delete(n.hub.nodes, n.id)
	n.hub.mu.Unlock()
	n.working.Wait()
	return nil
}

// Publish implements gossip.Network.
func (n *Node) Publish(topic contract.GossipTopic, body []byte) error {
	n.hub.mu.Lock()
	defer n.hub.mu.Unlock()
	for id, peer := range n.hub.nodes {
		if n.connected(id) {
			peer.working.Go(func() { peer.handlers.Validate(peer.ctx, n.id, topic, body) })
		}
	}
	return nil
}

// SetReplicas implements gossip.Network.
func (n *Node) SetReplicas(ids []string) {
	n.hub.mu.Lock()
	defer n.hub.mu.Unlock()
	n.replicas = ids
}

// Request implements gossip.Network.
func (n *Node) Request(ctx context.Context, id, protocol string, request []byte, read func(io.Reader) error) error {
	n.hub.mu.Lock()
	p := n.hub.nodes[id]
	if !n.connected(id) {
		n.hub.mu.Unlock()
		return gossip.ErrNotConnected
	}
	p.working.Add(1)
	n.hub.mu.Unlock()
	defer p.working.Done()
	serve := p.handlers.Serve[protocol]
	if serve == nil {
		return fmt.Errorf("%s: %w", protocol, peer.ErrUnsupported)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)() // the peer stops
	var response bytes.Buffer
	if err := serve(ctx, n.id, request, &response); err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	return read(&response)
}

// Peers implements gossip.Network.
func (n *Node) Peers() []string {
	n.hub.mu.Lock()
	defer n.hub.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Keys(n.hub.nodes)), func(id string) bool {
		return !n.connected(id) || slices.Contains(n.replicas, id)
	})
}

// Ban implements gossip.Network. The nodes stay disconnected.
func (n *Node) Ban(peer, _ string) {
	n.hub.mu.Lock()
	defer n.hub.mu.Unlock()
	if n.hub.cut == nil {
		n.hub.cut = make(map[[2]string]bool)
	}
	n.hub.cut[[2]string{n.id, peer}] = true
	n.hub.cut[[2]string{peer, n.id}] = true
}

// connected reports whether another node runs. The caller holds the lock of the hub.
func (n *Node) connected(id string) bool {
	return id != n.id && n.hub.nodes[id] != nil && !n.hub.cut[[2]string{n.id, id}]
}

// PubSubPeers implements gossip.Network.
func (*Node) PubSubPeers() map[string]int { return nil }

// Clock implements gossip.Network.
func (*Node) Clock() peer.ClockState { return peer.ClockState{} }

// Describe implements gossip.Network.
func (n *Node) Describe() contract.HostReply { return contract.HostReply{ID: n.id} }
