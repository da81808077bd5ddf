package consensus

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/blocks"
	"github.com/smeshery/smeshery/services/consensus/internal/bootstrap"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
	"github.com/smeshery/smeshery/services/consensus/internal/proposing"
	"github.com/smeshery/smeshery/services/consensus/internal/publisher"
	"github.com/smeshery/smeshery/services/consensus/internal/signer"
	"github.com/smeshery/smeshery/services/consensus/internal/witness"
)

// ErrRestored is an error of Run that only a restart of the process cures, which reads the new checkpoint's layer.
var ErrRestored = engine.ErrRestored

// isPermanent reports whether a retry cannot help.
func isPermanent(err error) bool {
	return errors.Is(err, engine.ErrForeignNetwork) || errors.Is(err, engine.ErrRestored)
}

// Term is what a leader has for one term.
type Term struct {
	Number lease.Term
	// Tables refuse transactions once the term is over.
	Tables db.Tables
	// Trusted reports whether no other process can be the leader.
	Trusted func() bool
	// Serving is called when the leader has recovered.
	Serving func(*engine.Engine)
	// Verifier is optional.
	Verifier engine.Verifier
	// Index is what the process has loaded as a standby; optional.
	Index *engine.Index
}

// leadership is everything that runs during one term of this process as the leader.
type leadership struct {
	*candidate
	// health reports until the term ends.
	health   health.Reporter
	term     Term
	clock    clock.Clock
	calendar layerclock.Clock

	engine      *engine.Engine
	signer      *signer.Signer
	publisher   *publisher.Publisher
	witness     *witness.Witness
	beacons     *beacons.Service
	proposals   *hare.Proposals
	hareLayers  *hare.Layers
	hareDriver  *hare.Driver
	blockWorker *blocks.Worker
	builder     *proposing.Builder
	trust       *bootstrap.Trust

	gossip   *bus.Polled[contract.GossipReply]
	syncView *syncview.View
	// statusArrived notifies awaitRewind of a status of gossip.
	statusArrived actor.Signal
	synced        atomic.Bool
	// listening: gossip is validated.
	listening atomic.Bool
	// becameSynced notifies the duties that the node has become synced.
	becameSynced actor.Signal
	// firstLayer is the first layer in which this term takes part.
	firstLayer wire.LayerID
	// lastDutyLayer is the last layer whose duties were done in this term; 0 if there is none.
	lastDutyLayer wire.LayerID
	// hareLayer is the last layer that hare was started for.
	hareLayer wire.LayerID
	// processingDue notifies runProcessing of layers that may be processed.
	processingDue actor.Signal
	// dutiesDone notifies runAnticipation that the duties of a layer are done.
	dutiesDone actor.Signal
	// layerEnded notifies runReviews that a layer has ended.
	layerEnded actor.Signal
	// blocksToFetch has blocks to fetch.
	blocksToFetch chan []wire.BlockID
	// updates polls the bootstrap server; nil until the duties begin.
	updates atomic.Pointer[bootstrap.Updater]
	// needsBeacon is set if, at the start of the current layer, the synced node lacked the beacon of the next layer.
	needsBeacon atomic.Bool
}

// assemble recovers the engine, connects the parts of a leader to it, and starts to watch gossip's status.
func (l *candidate) assemble(ctx context.Context, term Term, out *publisher.Publisher) (*leadership, error) {
	view := syncview.New(l.deps.Now)
	e, err := l.open(ctx, engine.Deps{
		DB: term.Tables, Standalone: l.cfg.Standalone, Verifier: term.Verifier, Index: term.Index, Now: view.Now,
	})
	if err != nil {
		return nil, err
	}
	t := &leadership{
		candidate: l, term: term, engine: e, beacons: e.Beacons, syncView: view, publisher: out,
		clock:         clock.Clock{Now: view.Now, Timer: l.deps.Timer},
		calendar:      l.cfg.Network.Clock(),
		signer:        signer.New(term.Tables, l.deps.Bus, term.Trusted, l.deps.Log),
		blocksToFetch: make(chan []wire.BlockID, 32),
	}
	if t.trust, err = t.newTrust(); err != nil {
		return nil, err
	}
	t.hareLayers = &hare.Layers{Removed: t.processingDue.Notify}
	t.witness = witness.New(l.cfg.Network,
		witness.Deps{DB: term.Tables, Bus: l.deps.Bus, Log: l.deps.Log, Now: t.clock.Now})
	t.firstLayer = hare.FirstLayer(&l.cfg.Network, t.clock.Now())
	t.hareLayer = t.firstLayer - 1
	t.proposals = hare.NewProposals(l.cfg.Network.Tortoise.Zdist, t.firstLayer-1)
	t.blockWorker = blocks.New(l.cfg.Network, blocks.Deps{
		DB: term.Tables, Bus: l.deps.Bus, Engine: e, Keys: t.signer, Proposals: t.proposals, HareLayers: t.hareLayers,
		Log: l.deps.Log, Listening: t.listening.Load, Missing: t.requestBlocks, Metrics: l.metrics.blocks,
		BeginStep: t.beginStep, Publisher: out,
	})
	t.hareDriver, err = hare.New(l.cfg.Network, hare.Deps{
		Node: e, Oracle: e.Oracle, Keys: t.signer, Publisher: out, Results: t.blockWorker,
		Proposals: t.proposals, HareLayers: t.hareLayers, Log: l.deps.Log, Now: t.clock.Now, Timer: t.clock.Timer,
		Metrics:  l.metrics.hare,
		Exchange: t.requestFullList, BeginStep: t.beginStep,
	})
	if err != nil {
		return nil, err
	}
	t.builder = proposing.New(l.cfg.Network, proposing.Deps{
		DB: term.Tables, Node: e, Signer: t.signer, Log: l.deps.Log, Metrics: l.metrics.proposals, Now: t.clock.Now,
		Standalone: l.cfg.Standalone, Preparing: l.costs.PrepareSet(),
		Publish: func(proposals [][]byte) { out.Publish(contract.TopicProposal, proposals...) },
		Accept: func(ctx context.Context, raw []byte) (validation.Result, error) {
			return e.GossipedProposal(ctx, t.proposals, contract.PeerMessage{Body: raw})
		},
		Select: func(ctx context.Context, r contract.SelectRequest) (contract.SelectReply, error) {
			return bus.Request(ctx, l.deps.Bus, contract.Select(), r)
		},
	})
	t.health = health.Of(l.deps.Log).Until(ctx)
	t.gossip, err = bus.Watch(ctx, l.deps.Bus, contract.GossipStatus(), contract.GossipChanged(), t.setSync)
	return t, err
}

// leadOnce recovers, and does all duties until ctx ends, or with errRewound. Requests that were received are
// answered before it returns.
func (l *candidate) leadOnce(leading context.Context, term Term) error {
	ctx, cancel := context.WithCancel(leading)
	defer cancel()
	out := publisher.New(l.deps.Bus, l.deps.Log, l.metrics.publisher)
	defer out.Stop()
	t, err := l.assemble(ctx, term, out)
	if err != nil {
		return err
	}
	// Handlers and the writer outlive ctx until the queues are drained.
	background, work, ctx := actor.NewBackground(ctx)
	defer background.Stop()
	background.Go(func() error { return t.engine.Run(work) })
	background.Go(func() error { return l.follow(work, t.engine) })
	subs, err := t.subscribe(work)
	stopDraining := drainWhenSucceeded(leading, subs)
	defer stopDraining()
	if err == nil {
		// The next leader must not find this one's subscriptions, also after a panic.
		err = actor.Safely(func() error { return t.runDuties(ctx) })
	}
	l.leadership.Store(nil)
	l.Service.engine.Store(nil)
	bus.DrainAll(subs)
	background.Stop()
	if err = errors.Join(err, background.Wait()); errors.Is(err, errRewound) {
		return cmp.Or(t.engine.Rewind(leading), err)
	}
	return err
}

// gossipStatusTimeout is for how long a new leader waits for gossip's status before it begins.
const gossipStatusTimeout = 2 * time.Second

// runDuties runs the duties until ctx ends.
func (t *leadership) runDuties(ctx context.Context) error {
	duties, ctx := actor.NewGroup(ctx)
	defer duties.Stop()
	waiting, cancel := context.WithTimeout(ctx, gossipStatusTimeout)
	t.gossip.Wait(waiting)
	cancel()
	t.runStartupDuties(ctx)
	duties.Go(func() error { return t.hareDriver.Run(ctx) })
	duties.Go(func() error { return t.blockWorker.Run(ctx) })
	duties.Go(func() error {
		return t.beacons.Run(ctx, beacons.Participant{
			Signer: t.signer, Publisher: t.publisher, Metrics: t.metrics.beacon,
		})
	})
	updates := t.updater()
	t.updates.Store(updates)
	duties.Spawn(func() { updates.Run(ctx) })
	duties.Spawn(func() { t.trust.Run(ctx) })
	duties.Go(func() error { return t.awaitRewind(ctx) })
	next := t.firstDutyLayer()
	duties.Go(func() error { return t.runLayers(ctx, next) })
	duties.Go(func() error { return t.runProcessing(ctx) })
	duties.Go(func() error { return t.runBlockFetching(ctx) })
	duties.Spawn(func() { t.runAnticipation(ctx) })
	duties.Spawn(func() { t.runReviews(ctx) })
	duties.Spawn(func() { t.runPruning(ctx) })
	duties.Spawn(func() { t.witness.Run(ctx) })
	t.candidate.Service.engine.Store(t.engine)
	t.term.Serving(t.engine)
	t.leadership.Store(t)
	t.deps.Log.Info("leadership started", telemetry.KeyTerm, t.term.Number, "identities", len(t.signer.Identities()))
	<-ctx.Done()
	return duties.Wait()
}

// Notify makes hare and the making of blocks check the clock, for clocks that tests move.
func (s *Service) Notify() {
	if s.candidate == nil {
		return
	}
	if t := s.candidate.leadership.Load(); t != nil {
		t.hareDriver.Notify()
		t.blockWorker.Notify()
	}
}
