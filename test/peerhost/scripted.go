package peerhost

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"io"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	libnet "github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// floodsub is the protocol to whose speakers a node relays every message that it accepts, without a mesh.
const floodsub = "/floodsub/1.0.0"

// Scripted is a peer that sends what a test gives it, and relays nothing. It lacks the gossip router of a node's host,
// which would hide who has relayed a message, and would be too costly to have one peer for each case.
type Scripted struct {
	host.Host
	streams map[libpeer.ID]libnet.Stream
}

// NewScripted returns a peer that serves objects until ctx ends. The seed is its key. The caller must close it.
func NewScripted(
	ctx context.Context, params *network.Params, seed wire.Hash32, objects fetch.Store,
) (*Scripted, error) {
	key, err := crypto.UnmarshalEd25519PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
	if err != nil {
		return nil, err
	}
	prologue := noise.Prologue([]byte(peer.Prologue(params.Genesis.ID(), params.EffectiveGenesis())))
	secure := func(id protocol.ID, key crypto.PrivKey) (*noise.SessionTransport, error) {
		transport, err := noise.New(id, key, nil)
		if err != nil {
			return nil, err
		}
		return transport.WithSessionOptions(prologue)
	}
	h, err := libp2p.New(libp2p.Identity(key), libp2p.NoListenAddrs, libp2p.DisableMetrics(),
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()), libp2p.Security(noise.ID, secure),
		libp2p.Muxer(yamux.ID, yamux.DefaultTransport), libp2p.ResourceManager(&libnet.NullResourceManager{}),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}))
	if err != nil {
		return nil, err
	}
	p := &Scripted{h, make(map[libpeer.ID]libnet.Stream)}
	server := &peertest.Peer{Store: objects, Unlimited: true}
	for _, name := range fetch.Protocols() {
		p.Serve(name, func(request []byte, w io.Writer) { _ = server.Serve(ctx, name, request, w) })
	}
	p.OnGossip(func(libpeer.ID, string, []byte) {})
	return p, nil
}

// Serve replies to the requests of a protocol.
func (p *Scripted) Serve(name string, respond func(request []byte, w io.Writer)) {
	p.SetStreamHandler(protocol.ID(name), func(s libnet.Stream) {
		defer s.Close()
		if request, err := peer.ReadRequest(s, peer.MaxRequest); err == nil {
			w := bufio.NewWriter(s)
			respond(request, w)
			_ = w.Flush() // the node may have left
		}
	})
}

// OnGossip passes on what nodes relay. It must be called before Join.
func (p *Scripted) OnGossip(receive func(from libpeer.ID, topic string, body []byte)) {
	const maxRPC = 4 << 20
	p.SetStreamHandler(floodsub, func(s libnet.Stream) {
		defer s.Close()
		for in := bufio.NewReader(s); ; {
			var rpc pb.RPC
			if raw, err := peer.ReadRequest(in, maxRPC); err != nil || proto.Unmarshal(raw, &rpc) != nil {
				return
			}
			for _, m := range rpc.Publish {
				receive(s.Conn().RemotePeer(), m.GetTopic(), m.Data)
			}
		}
	})
}

// Join dials a node once, and subscribes to some topics. It must not run beside Publish.
func (p *Scripted) Join(ctx context.Context, node libpeer.AddrInfo, topics ...string) error {
	ctx = libnet.WithForceDirectDial(ctx, "no backoff")
	if err := p.Connect(ctx, node); err != nil {
		return err
	}
	stream, err := p.NewStream(ctx, node.ID, floodsub)
	if err != nil {
		return err
	}
	p.streams[node.ID] = stream
	var rpc pb.RPC
	for _, topic := range topics {
		rpc.Subscriptions = append(rpc.Subscriptions, &pb.RPC_SubOpts{Subscribe: new(true), Topicid: &topic})
	}
	p.write(node.ID, &rpc)
	return nil
}

// IsConnected reports whether a node has kept the connection.
func (p *Scripted) IsConnected(node libpeer.ID) bool {
	return p.Network().Connectedness(node) == libnet.Connected
}

// Publish sends a message of gossip to one node.
func (p *Scripted) Publish(node libpeer.ID, topic string, body []byte) {
	p.write(node, &pb.RPC{Publish: []*pb.Message{{Topic: &topic, Data: body}}})
}

// write ignores errors, because a closed connection is part of a verdict.
func (p *Scripted) write(node libpeer.ID, rpc *pb.RPC) {
	raw, _ := proto.Marshal(rpc)
	_, _ = p.streams[node].Write(append(binary.AppendUvarint(nil, uint64(len(raw))), raw...))
}

// Request sends a request to a node, and has read parse the response.
func (p *Scripted) Request(node libpeer.ID, name string, request codec.Serializer, read func(io.Reader) error) error {
	raw, err := peer.AppendRequest(nil, codec.MustEncode(request), peer.MaxRequest)
	if err != nil {
		return err
	}
	s, err := p.NewStream(libnet.WithNoDial(context.Background(), "it is connected"), node, protocol.ID(name))
	if err != nil {
		return err
	}
	defer s.Close()
	_ = s.SetDeadline(time.Now().Add(time.Minute)) // the write reports a closed stream
	if _, err := s.Write(raw); err != nil {
		return err
	}
	return read(bufio.NewReader(s))
}

// Fetch returns those of some objects that a node serves.
func (p *Scripted) Fetch(node libpeer.ID, hint wire.Hint, hashes ...wire.Hash32) (map[wire.Hash32][]byte, error) {
	const maxResponse = 32 << 20
	found := make(map[wire.Hash32][]byte)
	for part := range slices.Chunk(hashes, wire.MaxBatchRequests) {
		var batch wire.RequestBatch
		for _, hash := range part {
			batch.Requests = append(batch.Requests, wire.RequestMessage{Hint: hint, Hash: hash})
		}
		batch.ID = batch.BatchID()
		if err := p.Request(node, fetch.ByHash, &batch, func(r io.Reader) error {
			items, err := fetch.ReadBatch(r, &batch, maxResponse)
			for _, item := range items {
				found[item.Hash] = item.Data
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// Parts implements that method of fetch.Store, for a store whose get returns an object, or nil.
func Parts(get func(wire.Hash32) []byte, keys []wire.Hash32, offset, length int) map[wire.Hash32]fetch.Part {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		if raw := get(key); raw != nil {
			parts[key] = fetch.Part{Size: len(raw), Data: raw[min(offset, len(raw)):min(offset+length, len(raw))]}
		}
	}
	return parts
}
