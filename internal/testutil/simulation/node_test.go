package simulation

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/consensus/consensustest"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// node is a node of the network with the identities that smesh on it. Its tables survive a crash.
type node struct {
	net        *network
	number     int
	name       string // as a peer
	skew       time.Duration
	identities []*identity
	// ahead is by how much the clock is wrong. unchecked: it is not compared with peers.
	ahead     atomic.Int64
	unchecked atomic.Bool

	tables      *consensustest.Tables
	activations activations
	state       state
	sources     sources
	witnesses   peertest.Witnesses
	// server serves the tables to peers.
	server peertest.Peer

	// retainEpochs, trustedLayer and ignoresServers are settings.
	retainEpochs   uint32
	trustedLayer   string
	ignoresServers bool

	// part is the part of a split network in which the node is.
	part int
	// running is nil before the start and after a crash.
	running *process
}

func (w *network) addNode(skew time.Duration) *node {
	n := &node{net: w, number: len(w.nodes), skew: skew, tables: consensustest.NewTables()}
	n.name = peertest.ID(n.number).String()
	n.server.Store = retained{served{n}}
	n.activations = activations{node: n, stored: make(map[wire.ATXID]*activation)}
	n.state = state{
		node: n, ledger: newLedger(w),
		blocks: make(map[wire.BlockID]*wire.Block), txs: make(map[wire.TransactionID]*transaction),
	}
	if w.params.Beacon.RoundsNumber > 0 { // the first beacon is then the only one from a bootstrap server
		first := w.params.Epoch(w.genesis + 1)
		require.NoError(w.t, n.tables.InsertBeacon(w.t.Context(), first, wire.Beacon(w.prefix[:4]), false))
	}
	w.nodes = append(w.nodes, n)
	return n
}

func (n *node) String() string {
	if n == nil {
		return "network"
	}
	return fmt.Sprintf("node %d", n.number)
}

func (n *node) online() bool { return n.running != nil }

// now is the node's clock.
func (n *node) now() time.Time { return time.Now().Add(n.skew + time.Duration(n.ahead.Load())) }

// process is a node from its start to its crash: the services consensus and gossip, and what the
// simulation does in the place of activation and state.
type process struct {
	*node
	ctx  context.Context //nolint:containedctx // ends with the crash
	kill context.CancelFunc
	bus  *bus.Memory
	log  *slog.Logger
	// registry has the metrics of the services.
	registry             *prometheus.Registry
	activation, stateBus *bus.Conn
	status               *bus.Polled[contract.GossipReply]
	engine               atomic.Pointer[consensustest.Engine]

	requests peertest.Network

	// The network's lock guards what follows.
	// banned is the last liar that the process has banned.
	banned   *liar
	handlers *gossip.Handlers
	seen     map[wire.Hash32]wire.LayerID
	// fuse is the number of the write before which the process crashes; 0 is never.
	fuse int
}

// start starts the services, which recover from the tables. The network's lock is held.
func (n *node) start() {
	p := &process{node: n, registry: prometheus.NewRegistry(), seen: make(map[wire.Hash32]wire.LayerID)}
	p.ctx, p.kill = context.WithCancel(n.net.t.Context())
	p.bus, p.log = bus.NewMemory(), slog.New(journal{p})
	p.activation, p.stateBus = p.connect(contract.ActivationService), p.connect(contract.StateService)
	p.serveActivation()
	p.serveState()
	p.status = bus.Poll(p.ctx, p.activation, contract.GossipStatus(), 5*time.Second)
	p.requests.Latency = 2 * (n.net.links.latency + n.net.links.jitter) // a stream repeats what is lost
	n.running = p
	p.run(p.runConsensus)
	p.run(p.runGossip)
	p.run(p.runLayers)
}

func (p *process) connect(service string) *bus.Conn {
	return must(p.bus.Connect(service, bus.Deps{Log: p.log}))
}

// run runs a service, which must not end before the process.
func (p *process) run(service func() error) {
	p.net.goroutines.Go(func() {
		err := service()
		p.net.check(p.ctx.Err() != nil, p.node, "service ended: %v", err)
	})
}

func (p *process) runConsensus() error {
	w := p.net
	leader := consensustest.Leader{
		Config: consensus.Config{Network: w.params, Live: true, Standalone: w.standalone, Workers: 8},
		Deps:   consensus.Deps{Bus: p.connect(contract.ConsensusService), Log: p.log, Registry: p.registry, Now: p.now},
		Tables: p.tables, Activation: &p.activations, State: &p.state, Verifier: w,
		Serving: p.engine.Store,
		Fence: func() error {
			defer w.lock()()
			return p.write()
		},
	}
	leader.Deps.HTTP = &http.Client{Transport: p}
	leader.Config.Bootstrap, leader.Config.Trust = p.bootstrapSettings()
	if w.launched {
		leader.Config.PruneInterval = 6 * w.params.LayerDuration
		leader.Config.RetainEpochs = p.retainEpochs
	}
	return leader.Run(p.ctx)
}

func (p *process) runGossip() error {
	defer p.requests.Wait()
	params := p.net.params
	interval := params.LayerDuration / 2
	if p.net.launched { // as by default, a node that lags asks for a certificate before hare has its next output
		interval = params.LayerDuration / 3
	}
	return gossip.Lead(p.ctx, gossip.Config{
		Fetch:      config.Defaults().Fetch.Fetch,
		Standalone: p.net.standalone, Network: params,
		Sync: &gossip.SyncConfig{
			Network: params,
			Syncer: settings.Syncer{
				Interval: interval, EpochEndFraction: 0.5, Threshold: 3,
				GossipDuration: params.LayerDuration, MaxStale: 8 * params.LayerDuration,
			},
			ATXSync: settings.ATXSync{
				ATXInterval: params.LayerDuration, ATXAttempts: 10, ATXBatch: 1000, ATXPeers: 2,
			},
			MalfeasanceSync: settings.MalfeasanceSync{
				MalfeasanceInterval: params.LayerDuration / 2, MalfeasancePeers: 3,
			},
		},
	}, gossip.Deps{Bus: p.connect(contract.GossipService), Log: p.log, Network: host{p}, Now: p.now}, gossip.Tables{
		Store: func(context.Context) fetch.Store { return served{p.node} }, Epochs: &p.sources,
		Witnesses: &p.witnesses,
		Applied: func(ctx context.Context) (wire.LayerID, error) {
			layer, _, err := p.state.LastApplied(ctx)
			return layer, err
		},
	})
}

// runLayers publishes ATXs, and forgets old messages.
func (p *process) runLayers() error {
	for {
		layer := p.net.calendar.LayerAt(p.now()) + 1
		if err := actor.Sleep(p.ctx, p.net.calendar.Start(layer).Sub(p.now())); err != nil {
			return err
		}
		unlock := p.net.lock()
		p.publishATXs(layer)
		maps.DeleteFunc(p.seen, func(_ wire.Hash32, at wire.LayerID) bool { return at+3 < layer })
		unlock()
	}
}

// crash ends the process: from now on it writes and sends nothing. The network's lock is held.
func (p *process) crash() {
	if p.running == p {
		p.net.log(p.node, "crashed")
		p.running = nil
		p.kill()
	}
}

// write is called before each transaction of consensus and state. The network's lock is held.
func (p *process) write() error {
	p.fuse--
	if p.fuse == 0 {
		p.crash()
	}
	return p.ctx.Err()
}

// serve serves a subject with the network's lock held.
func serve[Req, Rep any](p *process, c *bus.Conn, e contract.Endpoint[Req, Rep], h func(Req) (Rep, error)) {
	must(bus.Serve(p.ctx, c, e, bus.Queue{Length: 4096},
		func(_ context.Context, request Req) (reply Rep, _ error) {
			defer p.net.lock()()
			if err := p.ctx.Err(); err != nil {
				return reply, err
			}
			return h(request)
		}))
}

// notify notifies consensus of new rows in a feed.
func (p *process) notify(c *bus.Conn, feed string) {
	err := bus.Notify(c, contract.NewRows(c.Service(), feed), contract.None{})
	p.net.check(err == nil, p.node, "notifying of new rows: %v", err)
}

// verified returns the last layer that the tortoise has verified.
func (n *node) verified() wire.LayerID {
	if e := n.running.engine.Load(); e != nil {
		return max(e.Status().Verified, n.net.genesis)
	}
	return n.net.genesis
}
