package differential_test

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"io"
	"slices"
	"testing"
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
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// floodsub is the protocol to whose speakers a node relays every message that it accepts, without a mesh.
const floodsub = "/floodsub/1.0.0"

// scripted is a peer that sends what the test gives it, and relays nothing. It lacks the gossip router of a node's
// host, which would hide who has relayed a message, and would be too costly to have one peer for each case.
type scripted struct {
	host.Host
	streams map[libpeer.ID]libnet.Stream
}

func newScripted(t *testing.T, params *network.Params, objects *store) *scripted {
	seed := wire.Sum([]byte(t.Name()))
	key, err := crypto.UnmarshalEd25519PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
	require.NoError(t, err)
	prologue := noise.Prologue([]byte(peer.Prologue(params.Genesis.ID(), params.EffectiveGenesis())))
	secure := func(id protocol.ID, key crypto.PrivKey) (*noise.SessionTransport, error) {
		return must(noise.New(id, key, nil)).WithSessionOptions(prologue)
	}
	h, err := libp2p.New(libp2p.Identity(key), libp2p.NoListenAddrs, libp2p.DisableMetrics(),
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()), libp2p.Security(noise.ID, secure),
		libp2p.Muxer(yamux.ID, yamux.DefaultTransport), libp2p.ResourceManager(&libnet.NullResourceManager{}),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}))
	require.NoError(t, err)
	t.Cleanup(func() { h.Close() })
	p := &scripted{h, make(map[libpeer.ID]libnet.Stream)}
	server := &peertest.Peer{Store: objects, Unlimited: true}
	for _, name := range fetch.Protocols() {
		p.serve(name, func(request []byte, w io.Writer) { server.Serve(t.Context(), name, request, w) })
	}
	p.serve(peer.Hare4Protocol, func(id []byte, w io.Writer) { w.Write(objects.get(wire.Hash32(id))) })
	p.listen(func(libpeer.ID, string, []byte) {})
	return p
}

func (p *scripted) serve(name string, respond func(request []byte, w io.Writer)) {
	p.SetStreamHandler(protocol.ID(name), func(s libnet.Stream) {
		defer s.Close()
		if request, err := peer.ReadRequest(s, peer.MaxRequest); err == nil {
			w := bufio.NewWriter(s)
			respond(request, w)
			w.Flush()
		}
	})
}

func (p *scripted) listen(receive func(from libpeer.ID, topic string, body []byte)) {
	p.SetStreamHandler(floodsub, func(s libnet.Stream) {
		defer s.Close()
		for in := bufio.NewReader(s); ; {
			var rpc pb.RPC
			if raw, err := peer.ReadRequest(in, 4<<20); err != nil || rpc.Unmarshal(raw) != nil {
				return
			}
			for _, m := range rpc.Publish {
				receive(s.Conn().RemotePeer(), m.GetTopic(), m.Data)
			}
		}
	})
}

// connect dials a node until it answers, and subscribes to some topics.
func (p *scripted) connect(t *testing.T, n *node, topics ...string) {
	var err error
	connected := within(time.Minute, func() bool {
		ctx := libnet.WithForceDirectDial(t.Context(), "no backoff")
		if err = p.Connect(ctx, *must(libpeer.AddrInfoFromString(n.multiaddr()))); err == nil {
			p.streams[n.id], err = p.NewStream(ctx, n.id, floodsub)
		}
		return err == nil
	})
	require.True(t, connected, "%s: %v", n.name, err)
	var rpc pb.RPC
	for _, topic := range topics {
		rpc.Subscriptions = append(rpc.Subscriptions, &pb.RPC_SubOpts{Subscribe: new(true), Topicid: &topic})
	}
	p.write(n, &rpc)
}

func (p *scripted) connected(n *node) bool {
	return p.Network().Connectedness(n.id) == libnet.Connected
}

func (p *scripted) publish(n *node, topic string, body []byte) {
	p.write(n, &pb.RPC{Publish: []*pb.Message{{Topic: &topic, Data: body}}})
}

// write ignores errors, because a closed connection is part of a verdict.
func (p *scripted) write(n *node, rpc *pb.RPC) {
	p.streams[n.id].Write(append(binary.AppendUvarint(nil, uint64(rpc.Size())), must(rpc.Marshal())...))
}

func (p *scripted) request(n *node, name string, request codec.Serializer, read func(io.Reader) error) error {
	s, err := p.NewStream(libnet.WithNoDial(context.Background(), "it is connected"), n.id, protocol.ID(name))
	if err != nil {
		return err
	}
	defer s.Close()
	s.SetDeadline(time.Now().Add(time.Minute))
	if _, err := s.Write(must(peer.AppendRequest(nil, codec.MustEncode(request), peer.MaxRequest))); err != nil {
		return err
	}
	return read(bufio.NewReader(s))
}

func (p *scripted) ask(n *node, name string, request, into codec.Serializer) error {
	return p.request(n, name, request, func(r io.Reader) error {
		raw, err := fetch.ReadResponse(r)
		if err != nil {
			return err
		}
		return codec.Decode(raw, into)
	})
}

// fetch returns which of some objects a node serves.
func (p *scripted) fetch(n *node, hint wire.Hint, hashes ...wire.Hash32) (map[wire.Hash32][]byte, error) {
	found := make(map[wire.Hash32][]byte)
	for part := range slices.Chunk(hashes, wire.MaxBatchRequests) {
		var batch wire.RequestBatch
		for _, hash := range part {
			batch.Requests = append(batch.Requests, wire.RequestMessage{Hint: hint, Hash: hash})
		}
		batch.ID = batch.BatchID()
		if err := p.request(n, fetch.ByHash, &batch, func(r io.Reader) error {
			items, err := fetch.ReadBatch(r, &batch, 32<<20)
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
