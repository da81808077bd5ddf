package syncing

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

const (
	// The tests begin in this layer, in epoch 10. The history has the layers of ten more minutes.
	now, future                = wire.LayerID(165), wire.LayerID(205)
	layerTime                  = 15 * time.Second
	identities, ballotsInLayer = 40, 4
	// validationTime is what an object costs its owner.
	validationTime = 3 * time.Millisecond
)

// smallHistory has the times of fastnet. A bubble of synctest begins with the year 2000.
var smallHistory = sync.OnceValue(func() *history {
	params := network.Params{
		LayersPerEpoch: 16, LayerDuration: layerTime, Tortoise: network.TortoiseParams{Hdist: 4, Zdist: 2},
	}
	params.Genesis.Time = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).Add(-time.Duration(now) * layerTime)
	return newHistory(params, future, identities, ballotsInLayer)
})

// node has a real Syncer and Fetcher, owners that store what is valid, and a consensus that only counts layers.
type node struct {
	*holdings
	*Syncer
	t         *testing.T
	network   *peertest.Network
	peers     []*peertest.Peer
	cpu       chan struct{} // validation takes turns
	doubted   atomic.Bool   // the clock is
	witnesses peertest.Witnesses
	replica   peer.ID // a replica of the node that still passes for a peer

	lock      sync.Mutex
	processed wire.LayerID
	undecided wire.LayerID // processed layers that are not in the state
	evicted   wire.LayerID
	lacked    int // ballots that were not stored when their layers were processed
	recorded  map[wire.EpochID][]peer.ID
	warnings  []string
	stop      func()
}

// newNode returns a node that has processed the layers before one, and has their objects.
func newNode(t *testing.T, layer wire.LayerID) *node {
	h := smallHistory()
	n := &node{
		t: t, holdings: h.holdings(nothing), network: &peertest.Network{Latency: 20 * time.Millisecond},
		cpu: make(chan struct{}, 1), processed: h.params.EffectiveGenesis(),
		recorded: make(map[wire.EpochID][]peer.ID),
	}
	if layer > 0 {
		n.holdings, n.processed = h.holdings(h.before(layer)), layer-1
	}
	return n
}

// connect adds a peer with the objects that keep selects.
func (n *node) connect(keep func(wire.Hash32, object) bool, lie *peertest.Lie) *peertest.Peer {
	p := &peertest.Peer{Store: n.history.holdings(keep), Lie: lie}
	n.network.Connect(peertest.ID(len(n.peers)), p)
	n.peers = append(n.peers, p)
	return p
}

// start runs the node until stop is called or the test ends.
func (n *node) start() {
	ctx, cancel := context.WithCancel(context.Background())
	memory := bus.NewMemory()
	services := make(map[string]*bus.Conn)
	connect := func(service string) *bus.Conn {
		if services[service] == nil {
			c, err := memory.Connect(service, bus.Deps{})
			require.NoError(n.t, err)
			services[service] = c
		}
		return services[service]
	}
	n.serve(ctx, connect)
	log := slog.New(warnings{n, slog.DiscardHandler})
	requests := config.Defaults().Fetch.Fetch
	requests.Timeout = 2 * time.Second
	fetcher := fetching.New(requests, fetching.Deps{
		Bus: connect(contract.GossipService), Log: log, Network: n.network,
		Finished: func(wire.Hint, contract.FetchOutcome, time.Duration) {},
	})
	n.Syncer = New(Config{
		Network: n.params,
		Syncer: settings.Syncer{
			Interval: 5 * time.Second, Threshold: 3, GossipDuration: 10 * time.Second, EpochEndFraction: 0.5,
			MaxStale: time.Hour,
		},
		ATXSync: settings.ATXSync{
			ATXInterval: 20 * time.Second, ATXPeers: 10, ATXBatch: 1000, ATXAttempts: 3,
		},
		MalfeasanceSync: settings.MalfeasanceSync{MalfeasanceInterval: 20 * time.Second, MalfeasancePeers: 4},
	}, Deps{
		Bus: connect(contract.GossipService), Log: log, Peers: fetcher, Epochs: n, Applied: n.applied, Now: time.Now,
		Store: func(context.Context) fetch.Store { return n.holdings }, Changed: func() {}, Clock: n.clock,
		IsReplica: func(_ context.Context, id peer.ID) (bool, error) { return id == n.replica, nil },
		Witnesses: &n.witnesses,
	})
	var running actor.Group
	running.Go(func() error { return fetcher.Run(ctx) })
	running.Go(func() error { return n.Run(ctx) })
	n.stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(n.t, running.Wait())
		n.network.Wait()
		for _, c := range services {
			c.Close()
		}
	})
	n.t.Cleanup(n.stop)
}

func (n *node) serve(ctx context.Context, connect func(string) *bus.Conn) {
	queue := bus.Queue{Length: 4096, Workers: 1}
	for _, kind := range contract.Hints() {
		_, err := bus.Serve(ctx, connect(contract.SyncIn(kind).Owner()), contract.SyncIn(kind), queue,
			func(_ context.Context, o contract.FetchedObject) (validation.Result, error) {
				return n.submit(o.Hash, o.Body), nil
			})
		require.NoError(n.t, err)
	}
	consensus := connect(contract.ConsensusService)
	_, e1 := bus.Serve(ctx, consensus, contract.ConsensusStatus(), queue, n.status)
	_, e2 := bus.Serve(ctx, consensus, contract.ImportLayer(), queue, n.importLayer)
	_, e3 := bus.Serve(ctx, consensus, contract.ProcessLayer(), queue, n.process)
	_, e4 := bus.Serve(ctx, consensus, contract.ImportBallots(), queue, n.importBallots)
	_, e5 := bus.Serve(ctx, consensus, contract.Turnout(), queue, n.turnoutOf)
	require.NoError(n.t, errors.Join(e1, e2, e3, e4, e5))
}

// turnoutOf replies like a consensus without local identities, in whose network all ballots have the same weight.
func (n *node) turnoutOf(_ context.Context, r contract.TurnoutRequest) (reply contract.TurnoutReply, _ error) {
	for layer := r.First; layer <= r.Last; layer++ {
		reply.Others += ballotsInLayer
		for _, id := range n.list(wire.HintBallot, uint32(layer)) {
			reply.Ballots = append(reply.Ballots, contract.WeightedBallot{ID: wire.BallotID(id[:]), Weight: 1})
		}
	}
	return reply, nil
}

// submit validates an object. Only one that lacks nothing costs time, also if it is known.
func (n *node) submit(hash wire.Hash32, body []byte) validation.Result {
	if !slices.ContainsFunc(n.objects[hash].needs, func(need wire.Hash32) bool { return !n.holds(need) }) {
		n.cpu <- struct{}{}
		<-time.After(validationTime)
		<-n.cpu
	}
	return n.validate(hash, body)
}

func (n *node) importBallots(_ context.Context, c contract.BallotChain) (r contract.StoredBallots, _ error) {
	for _, b := range c.Ballots {
		if n.submit(wire.Pad32(b.ID), b.Body).Action == validation.Accept {
			r.IDs = append(r.IDs, b.ID)
		}
	}
	return r, nil
}

// status replies like a consensus which processes each layer by itself while the node is synced.
func (n *node) status(context.Context, contract.None) (contract.ConsensusReply, error) {
	synced := n.Status().Synced
	n.lock.Lock()
	defer n.lock.Unlock()
	if synced {
		n.processed = max(n.processed, n.current()-1)
	}
	return contract.ConsensusReply{
		Current: n.current(), Processed: n.processed, Verified: n.processed - n.undecided, Evicted: n.evicted,
	}, nil
}

func (n *node) importLayer(_ context.Context, d contract.LayerData) (validation.Result, error) {
	var c wire.Certificate
	err := codec.Decode(d.Certificate, &c)
	if truth := n.certificates[d.Layer]; err != nil || !slices.Contains(c.Signatures, truth.Signatures[0]) {
		return validation.Result{Action: validation.Reject}, err
	} else if c.BlockID != truth.BlockID { // the rule does not compare it with the block in the messages
		n.t.Errorf("a false block is certified in layer %d", d.Layer)
	}
	n.holdings.mu.Lock()
	defer n.holdings.mu.Unlock()
	n.holdings.certified[d.Layer] = true
	return validation.Result{Action: validation.Accept}, nil
}

func (n *node) process(_ context.Context, r contract.ProcessRequest) (reply contract.ProcessReply, _ error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	if r.From > n.processed+1 {
		return reply, errors.New("a layer was left out")
	}
	for layer := n.processed + 1; layer <= r.Layer; layer++ {
		ballots := len(n.list(wire.HintBallot, uint32(layer))) // a layer without any has no block
		n.lacked += ballotsInLayer - ballots
		if block := hashOf(wire.HintBlock, uint32(layer), 0); ballots > 0 && !n.holds(block) {
			reply.Missing = append(reply.Missing, wire.BlockID(block[:]))
		}
	}
	n.processed = max(n.processed, r.Layer)
	return reply, nil
}

func (n *node) applied(context.Context) (wire.LayerID, error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	return n.processed - n.undecided, nil
}

// Sources implements Epochs.
func (n *node) Sources(context.Context, wire.EpochID) (map[wire.EpochID][]peer.ID, error) {
	return n.recorded, nil
}

func (n *node) clock() peer.ClockState { return peer.ClockState{Doubted: n.doubted.Load()} }

// Record implements Epochs.
func (n *node) Record(_ context.Context, epoch wire.EpochID, id peer.ID) error {
	n.lock.Lock()
	defer n.lock.Unlock()
	n.recorded[epoch] = append(n.recorded[epoch], id)
	return nil
}

// warnings collects them for a node.
type warnings struct {
	n *node
	slog.Handler
}

func (warnings) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelWarn }

func (w warnings) Handle(_ context.Context, r slog.Record) error {
	w.n.lock.Lock()
	defer w.n.lock.Unlock()
	w.n.warnings = append(w.n.warnings, r.Message)
	return nil
}

func (n *node) warned() []string {
	n.lock.Lock()
	defer n.lock.Unlock()
	return slices.Clone(n.warnings)
}

// await returns the virtual time until a condition holds.
func (n *node) await(what string, limit time.Duration, holds func() bool) time.Duration {
	n.t.Helper()
	start := time.Now()
	for !holds() {
		require.Less(n.t, time.Since(start), limit, what)
		<-time.After(10 * time.Millisecond)
	}
	return time.Since(start)
}

func (n *node) listening() bool { return n.Status().Listening }
func (n *node) synced() bool    { return n.Status().Synced }

// lacks returns the number of ATXs of past epochs, ballots and proofs before a layer that the node does not have.
func (n *node) lacks(layer wire.LayerID) (count int) {
	for hash, o := range n.objects {
		needed := o.kind == wire.HintMalfeasance || o.kind == wire.HintBallot && o.place < uint32(layer) ||
			o.kind == wire.HintATX && o.place < uint32(n.params.Epoch(layer))
		if needed && !n.holds(hash) {
			count++
		}
	}
	return count
}

// pass lets virtual time pass.
func pass(d time.Duration) { <-time.After(d) }
