package peertest

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
)

var errNotConnected = errors.New("peer is not connected")

// ID returns the id of the peer with a number.
func ID(n int) peer.ID { return peer.IDFromKey([32]byte{byte(n)}) }

// Network has the peers of one node. It implements what fetching needs of a network. The zero value has none.
type Network struct {
	// Latency is the time until a request arrives.
	Latency time.Duration

	serving actor.Group
	mu      sync.Mutex
	peers   map[string]*Peer
	banned  map[string]string
}

// Connect connects a peer.
func (n *Network) Connect(id peer.ID, p *Peer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.peers == nil {
		n.peers = make(map[string]*Peer)
		n.banned = make(map[string]string)
	}
	n.peers[id.String()] = p
}

// Disconnect disconnects a peer.
func (n *Network) Disconnect(id peer.ID) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.peers, id.String())
}

// Peers returns the connected peers.
func (n *Network) Peers() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.peers))
}

// Ban disconnects a peer.
func (n *Network) Ban(id, rule string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.peers, id)
	n.banned[id] = rule
}

// Banned returns the peers that were banned, with their rules.
func (n *Network) Banned() map[string]string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.banned)
}

// Request has a peer serve a request, and read its response as it is written.
func (n *Network) Request(ctx context.Context, id, protocol string, request []byte, read func(io.Reader) error) error {
	n.mu.Lock()
	p := n.peers[id]
	n.mu.Unlock()
	if p == nil {
		return errNotConnected
	}
	if err := actor.Sleep(ctx, n.Latency+p.Latency); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r, w := io.Pipe()
	context.AfterFunc(ctx, func() { _ = w.CloseWithError(context.Cause(ctx)) })
	n.serving.Spawn(func() { _ = w.CloseWithError(p.Serve(ctx, protocol, request, w)) })
	return read(r)
}

// Wait returns when the peers have finished all requests.
func (n *Network) Wait() { n.serving.Join() }
