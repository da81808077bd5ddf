package gossip_test

import (
	"context"
	"errors"
	"io"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
)

func TestNoPeers_IsANetwork(t *testing.T) {
	gossiptest.TestNetwork(t, 1, func(*testing.T, int) []gossip.Network { return []gossip.Network{gossip.NoPeers{}} })
}

func TestHub_IsANetwork(t *testing.T) {
	gossiptest.TestNetwork(t, 3, func(_ *testing.T, n int) (nodes []gossip.Network) {
		hub := new(gossiptest.Hub)
		for i := range n {
			nodes = append(nodes, hub.Join(strconv.Itoa(i)))
		}
		return nodes
	})
}

const patience, tick = 20 * time.Second, time.Millisecond

// connections returns a function that connects to a new server.
func connections(t testing.TB) func(service string) *bus.Conn {
	server, err := bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	return func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
}

// run runs a service until the test ends.
func run(t testing.TB, cfg gossip.Config, deps gossip.Deps) {
	cfg.Fetch = config.Defaults().Fetch.Fetch
	s, err := gossip.New(cfg, deps)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-ended)
	})
}

// The result comes from the topic's owner. After an internal error it is Unknown.
func TestValidate_MessagesOfPeers(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	_, err := bus.Serve(t.Context(), connect(contract.StateService), contract.GossipIn(contract.TopicTransaction),
		bus.Queue{Length: 9},
		func(_ context.Context, m contract.PeerMessage) (validation.Result, error) {
			if string(m.Body) == "fail" {
				return validation.Result{}, errors.New("no database")
			}
			return validation.Result{Action: validation.Reject, Rule: m.Peer}, nil
		})
	require.NoError(t, err)
	network := &spy{Node: hub.Join("node"), results: make(chan validation.Result, 9)}
	run(t, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService), Network: network})
	peer := hub.Join("peer")
	require.Eventually(t, func() bool { return len(peer.Peers()) == 1 }, patience, tick)
	require.NoError(t, peer.Publish(contract.TopicTransaction, []byte("x")))
	require.Equal(t, validation.Result{Action: validation.Reject, Rule: "peer"}, <-network.results)
	require.NoError(t, peer.Publish(contract.TopicTransaction, []byte("fail")))
	require.Zero(t, <-network.results)
}

// An ATX whose PoET proof is not stored is valid once the proof was fetched from its sender.
func TestValidate_FetchesWhatAnATXRefersTo(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	activation, proof := connect(contract.ActivationService), wire.Hash32{1}
	var stored atomic.Bool
	_, err := bus.Serve(t.Context(), activation, contract.GossipIn(contract.TopicATX),
		bus.Queue{Length: 9},
		func(context.Context, contract.PeerMessage) (validation.Result, error) {
			if stored.Load() {
				return validation.Result{Action: validation.Accept}, nil
			}
			return validation.Result{
				Action: validation.Ignore, Missing: []validation.Missing{{Hint: wire.HintPoet, Hash: proof}},
			}, nil
		})
	require.NoError(t, err)
	_, err = bus.Serve(t.Context(), activation, contract.SyncIn(wire.HintPoet),
		bus.Queue{Length: 9},
		func(_ context.Context, o contract.FetchedObject) (validation.Result, error) {
			stored.Store(o.Hash == proof && string(o.Body) == "proof")
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(t, err)
	sender := hub.Join(peer.IDFromKey([32]byte{1}).String())
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- sender.Run(ctx,
			gossip.Handlers{Serve: map[string]gossip.ServeFunc{fetch.ByHash: func(
				_ context.Context, _ string, request []byte, w io.Writer,
			) error {
				var b wire.RequestBatch
				if err := codec.Decode(request, &b); err != nil {
					return err
				}
				response := wire.ResponseBatch{
					ID: b.ID, Responses: []wire.ResponseMessage{{Hash: b.Requests[0].Hash, Data: []byte("proof")}},
				}
				return fetch.WriteResponse(w, codec.MustEncode(&response), nil)
			}}})
	}()
	t.Cleanup(func() { cancel(); require.NoError(t, <-ended) })
	network := &spy{Node: hub.Join("node"), results: make(chan validation.Result, 9)}
	run(t, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService), Network: network})
	require.Eventually(t, func() bool { return len(sender.Peers()) == 1 && len(network.Peers()) == 1 }, patience, tick)
	require.NoError(t, sender.Publish(contract.TopicATX, []byte("x")))
	require.Equal(t, validation.Result{Action: validation.Accept}, <-network.results)
}

// spy records the results of validations.
type spy struct {
	*gossiptest.Node
	results chan validation.Result
}

func (s *spy) Run(ctx context.Context, h gossip.Handlers) error {
	validate := h.Validate
	h.Validate = func(ctx context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result {
		r := validate(ctx, peer, topic, body)
		s.results <- r
		return r
	}
	return s.Node.Run(ctx, h)
}

// Consensus gets the full list of a compact message from a peer's consensus, unless it has none.
func TestFullLists(t *testing.T) {
	hub, ctx := new(gossiptest.Hub), t.Context()
	asking, serving := connections(t), connections(t)
	known := wire.Hash32{1}
	_, err := bus.Serve(ctx, serving(contract.ConsensusService), contract.ServeFullList(),
		bus.Queue{Length: 9},
		func(_ context.Context, message []byte) ([]byte, error) {
			if string(message) == string(known[:]) {
				return []byte("list"), nil
			}
			return nil, nil
		})
	require.NoError(t, err)
	var cfg gossip.Config
	cfg.Network.Hare4.Enable = true
	run(t, cfg, gossip.Deps{Bus: serving(contract.GossipService), Network: hub.Join("peer")})
	node := hub.Join("node")
	run(t, gossip.Config{}, gossip.Deps{Bus: asking(contract.GossipService), Network: node})
	consensus := asking(contract.ConsensusService)
	var list []byte
	require.Eventually(t, func() bool {
		list, err = bus.Request(ctx, consensus, contract.RequestFullList(),
			contract.PeerMessage{Peer: "peer", Body: known[:]})
		return err == nil
	}, patience, tick)
	require.Equal(t, "list", string(list))
	list, _ = bus.Request(ctx, consensus, contract.RequestFullList(), contract.PeerMessage{
		Peer: "peer", Body: make([]byte, 32),
	})
	require.Empty(t, list)
	_, err = bus.Request(ctx, consensus, contract.RequestFullList(), contract.PeerMessage{Peer: "far", Body: known[:]})
	require.ErrorIs(t, err, bus.NotFound, "consensus then asks another replica")
}

// A node is synced if consensus has processed all layers except the last one. A standalone node is
// always synced.
func TestStatus_Synced(t *testing.T) {
	connect := connections(t)
	var processed atomic.Uint32
	_, err := bus.Serve(t.Context(), connect(contract.ConsensusService), contract.ConsensusStatus(),
		bus.Queue{Length: 9},
		func(context.Context, contract.None) (contract.ConsensusReply, error) {
			return contract.ConsensusReply{Current: 9, Processed: wire.LayerID(processed.Load())}, nil
		})
	require.NoError(t, err)
	run(t, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService)})
	requireSynced := func(conn *bus.Conn, want bool) {
		t.Helper()
		require.Eventually(t, func() bool {
			r, err := bus.Request(t.Context(), conn, contract.GossipStatus(), contract.None{})
			return err == nil && r.Synced == want
		}, patience, tick)
	}
	api := connect(contract.APIService)
	for _, layer := range []uint32{8, 7, 9} {
		processed.Store(layer)
		requireSynced(api, layer > 7)
	}
	connect = connections(t)
	run(t, gossip.Config{Standalone: true}, gossip.Deps{Bus: connect(contract.GossipService)})
	requireSynced(connect(contract.APIService), true)
}
