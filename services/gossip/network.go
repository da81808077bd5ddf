package gossip

import (
	"context"
	"errors"
	"io"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
)

// ErrNotConnected is returned for a request to a peer that is not connected.
var ErrNotConnected = errors.New("peer is not connected")

// ErrTooLong is returned for a message that exceeds the size limit of the network.
var ErrTooLong = errors.New("message exceeds the size limit")

// Network exchanges messages and requests with peers (spec 08), which are identified by their libp2p
// ids. gossiptest.TestNetwork has the tests for implementations.
type Network interface {
	// Run connects to the network until ctx ends, and returns after all handlers. It returns an
	// error if it cannot connect.
	Run(ctx context.Context, h Handlers) error
	// Publish sends a message to peers, without waiting for them. Local handlers do not receive it.
	// If there is an error, nothing was sent, and the caller may retry.
	Publish(topic contract.GossipTopic, body []byte) error
	// Request sends a request to a peer. read receives the response as it arrives, with its
	// framing, which pkg/peer/fetch decodes.
	Request(ctx context.Context, peer, protocol string, request []byte, read func(response io.Reader) error) error
	// Peers returns the connected peers, in no order.
	Peers() []string
	// SetReplicas names the other replicas of this node. They exchange gossip with this one, but count neither as its
	// peers nor for its clock, because a node must not be its own witness.
	SetReplicas(ids []string)
	// PubSubPeers counts the peers by their version of gossip.
	PubSubPeers() map[string]int
	// Clock returns what peers say about the local clock.
	Clock() peer.ClockState
	// Describe returns a description of the local host and its peers.
	Describe() contract.HostReply
	// Ban closes all connections to a peer that broke a rule, and refuses it for some time.
	Ban(peer, rule string)
}

// Handlers handle messages and requests of peers. They are called concurrently.
type Handlers struct {
	// Validate decides whether a message is relayed, and whether its sender is penalised. Unknown,
	// the result of internal errors, does neither.
	Validate func(ctx context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result
	// Serve has the handlers of request protocols by their names.
	Serve map[string]ServeFunc
}

// ServeFunc writes the response to a request, with its framing, as fetch.Server does. After
// an error the stream is closed.
type ServeFunc = func(ctx context.Context, peer string, request []byte, response io.Writer) error

// NoPeers is a network without peers.
type NoPeers struct{}

// Run implements Network.
func (NoPeers) Run(ctx context.Context, _ Handlers) error { <-ctx.Done(); return nil }

// Publish implements Network.
func (NoPeers) Publish(contract.GossipTopic, []byte) error { return nil }

// Request implements Network.
func (NoPeers) Request(context.Context, string, string, []byte, func(io.Reader) error) error {
	return ErrNotConnected
}

// Peers implements Network.
func (NoPeers) Peers() []string { return nil }

// SetReplicas implements Network.
func (NoPeers) SetReplicas([]string) {}

// PubSubPeers implements Network.
func (NoPeers) PubSubPeers() map[string]int { return nil }

// Clock implements Network.
func (NoPeers) Clock() peer.ClockState { return peer.ClockState{} }

// Describe implements Network.
func (NoPeers) Describe() contract.HostReply { return contract.HostReply{} }

// Ban implements Network.
func (NoPeers) Ban(string, string) {}
