package fetching_test

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
)

const patience, tick = 20 * time.Second, time.Millisecond

// store has the objects of a peer.
type store struct {
	blobs        map[wire.Hash32][]byte
	atxs         []wire.ATXID
	malicious    []wire.NodeID
	ballots      []wire.BallotID
	certificates map[wire.BlockID][]byte
}

func (s *store) EpochATXs(wire.EpochID) (fetch.IDs, error)     { return fetch.IDsOf(s.atxs), nil }
func (s *store) MaliciousIDs() (fetch.IDs, error)              { return fetch.IDsOf(s.malicious), nil }
func (s *store) Ballots(wire.LayerID) ([]wire.BallotID, error) { return s.ballots, nil }

func (s *store) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	hashes := make(map[wire.LayerID]wire.Hash32)
	for _, layer := range layers {
		hashes[layer] = wire.Hash32{byte(layer)}
	}
	return hashes, nil
}

func (s *store) Certificates(wire.LayerID) (rows []fetch.CertificateRow, err error) {
	for block := range s.certificates {
		rows = append(rows, fetch.CertificateRow{Block: block, Certified: true, Valid: true})
	}
	return rows, nil
}

func (s *store) Certificate(_ wire.LayerID, block wire.BlockID) ([]byte, error) {
	return s.certificates[block], nil
}

func (s *store) Parts(_ wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, k := range keys {
		if b := s.blobs[k]; offset < len(b) {
			parts[k] = fetch.Part{Size: len(b), Data: b[offset:min(len(b), offset+length)]}
		}
	}
	return parts, nil
}

// node is a peer, with the hashes that it was asked for.
type node struct {
	*gossiptest.Node
	id   peer.ID
	slow bool

	mu    sync.Mutex
	asked []wire.Hash32
}

func (n *node) requests() []wire.Hash32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.asked
}

// owner is the service that stores objects.
type owner struct {
	mu       sync.Mutex
	stored   map[wire.Hash32]string
	validate func(contract.FetchedObject) validation.Result
}

// submit stores an object, unless it is invalid: its body must be "valid", or what validate
// decides.
func (o *owner) submit(_ context.Context, f contract.FetchedObject) (validation.Result, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := validation.Result{Action: validation.Reject, Rule: "wrong_hash"}
	if o.validate != nil {
		r = o.validate(f)
	} else if string(f.Body) == "valid" {
		r = validation.Result{Action: validation.Accept}
	}
	if r.Action == validation.Accept {
		o.stored[f.Hash] = f.Peer
	}
	return r, nil
}

func (o *owner) has(hash wire.Hash32) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.stored[hash] != ""
}

// world has a Fetcher, the owner of ATXs and PoET proofs, and peers.
type world struct {
	t       *testing.T
	hub     *gossiptest.Hub
	network *gossiptest.Node
	owner   *owner
	connect func(service string) *bus.Conn
	*fetching.Fetcher

	mu       sync.Mutex
	outcomes map[contract.FetchOutcome]int
	nodes    sync.Map // by the text of their id
}

func start(t *testing.T, cfg fetching.Config) *world {
	server, err := bus.StartServer(bus.ServerConfig{Name: "test", StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	w := &world{
		t: t, hub: new(gossiptest.Hub), owner: &owner{stored: make(map[wire.Hash32]string)},
		outcomes: make(map[contract.FetchOutcome]int),
	}
	w.connect = connect
	activation := connect(contract.ActivationService)
	for _, kind := range []wire.Hint{wire.HintATX, wire.HintPoet} {
		_, err = bus.Serve(t.Context(), activation, contract.SyncIn(kind), bus.Queue{Length: 64, Full: actor.Reject},
			w.owner.submit)
		require.NoError(t, err)
	}
	w.network = w.hub.Join(identity(0).String())
	w.run(func(ctx context.Context) error { return w.network.Run(ctx, gossip.Handlers{}) })
	w.Fetcher = fetching.New(cfg, fetching.Deps{
		Bus: connect(contract.GossipService), Log: slog.New(slog.DiscardHandler),
		Network: wires{w.network, &w.nodes}, Finished: w.finished,
	})
	w.run(w.Run)
	return w
}

// wires is a network in which only slow peers time out, however slow the machine is.
type wires struct {
	*gossiptest.Node
	nodes *sync.Map
}

func (w wires) Request(ctx context.Context, to, protocol string, request []byte, read func(io.Reader) error) error {
	if n, ok := w.nodes.Load(to); ok {
		p := n.(*node)
		if p.record(protocol, request); p.slow {
			<-ctx.Done()
			return ctx.Err()
		}
	}
	return w.Node.Request(context.WithoutCancel(ctx), to, protocol, request, read)
}

func (w *world) finished(_ wire.Hint, outcome contract.FetchOutcome) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.outcomes[outcome]++
}

// run runs f until the test ends.
func (w *world) run(f func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- f(ctx) }()
	w.t.Cleanup(func() {
		cancel()
		require.NoError(w.t, <-ended)
	})
}

func identity(n byte) peer.ID { return peer.IDFromKey([32]byte{n}) }

// join connects a peer. If slow is set, it never replies.
func (w *world) join(n byte, s *store, slow bool) *node {
	p := &node{Node: w.hub.Join(identity(n).String()), id: identity(n), slow: slow}
	w.nodes.Store(p.id.String(), p)
	server := fetch.Server{Store: s, Streaming: true}
	handlers := gossip.Handlers{Serve: make(map[string]gossip.ServeFunc)}
	for _, protocol := range fetch.Protocols() {
		handlers.Serve[protocol] = func(_ context.Context, _ string, request []byte, response io.Writer) error {
			_, err := server.Serve(response, protocol, request)
			return err
		}
	}
	connected := len(w.network.Peers())
	w.run(func(ctx context.Context) error { return p.Run(ctx, handlers) })
	require.Eventually(w.t, func() bool { return len(w.network.Peers()) == connected+1 }, patience, tick)
	return p
}

func (w *world) fetchATXs(holders []*node, hashes ...wire.Hash32) []contract.FetchOutcome {
	r := contract.FetchRequest{Hashes: hashes}
	for _, p := range holders {
		r.Peers = append(r.Peers, p.id.String())
	}
	return w.Fetch(w.t.Context(), wire.HintATX, r).Outcomes
}
