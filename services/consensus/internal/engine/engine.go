package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Errors of Open that a retry does not cure.
var (
	// ErrForeignNetwork: the database has the rows of another network.
	ErrForeignNetwork = errors.New("the database belongs to another network")
	// ErrRestored: the history in the database starts at another layer than this process
	// was configured with.
	ErrRestored = errors.New("the database was restored from another checkpoint; restart this process")
)

// Deps are the dependencies of an engine.
type Deps struct {
	DB  db.Tables
	Bus *bus.Conn
	Log *slog.Logger
	Now func() time.Time
	// Seed prevents that peers choose colliding index keys.
	Seed  uint64
	Costs *Costs
	// Index saves the time of loading what it has. The engine takes it over; nil is a new one.
	Index *Index
	// Timer is the machine's if nil.
	Timer clock.Timer
	// Standalone: this node is the whole network.
	Standalone bool
	// Verifier verifies each signature and proof itself if nil.
	Verifier Verifier
}

// Engine is one node's consensus state. The package's documentation has the order of its locks.
type Engine struct {
	params    network.Params
	genesis   wire.LayerID
	clock     layerclock.Clock
	deps      Deps
	validator proposal.Validator
	strict    strict.Rules

	// Each of these helpers guards its own state.
	Sets         *ActiveSets
	Certificates *Certificates
	Oracle       *Oracle
	Beacons      *beacons.Service
	budget       budget
	allowances   allowances
	refusals     refusals
	detector     *detector
	writer       *writer
	// proposalRows stores proposals in batches, because the writer releases many of their handlers at once.
	proposalRows *batcher.Batcher[db.Proposal, struct{}]

	// mu guards the fields of this paragraph. After Open, it is never held across I/O (docs/design/consensus.md).
	mu       sync.RWMutex
	tortoise *tortoise.Tortoise
	index    *Index
	mesh     *mesh.Mesh
	// lastBlockLayer is the highest layer with an applied block, or 0.
	lastBlockLayer wire.LayerID
	// final is the last layer that is final (nextFinal). It changes only under processing, too.
	final wire.LayerID
	// lastVerified is Status.LastVerified.
	lastVerified wire.LayerID
	// lastAnnounced is the highest layer for which an event has announced that it has ballots.
	lastAnnounced wire.LayerID
	// awaited are the certified blocks that are not stored yet. Only a committee can add one.
	awaited map[wire.LayerID]wire.BlockID
	// bases are ballots of the last outputs of hare, on which local ballots prefer to build.
	bases []wire.BallotID
	// unservable has the ballots that a new node cannot validate, with the epoch from which on it can.
	unservable recent[wire.EpochID]
	// oldNonces has the VRF nonces of identities without an ATX in an epoch, by nonceKey.
	oldNonces recent[uint64]

	// processing serialises the processing and the import of layers. It guards hasLostLayers, which is set while the
	// state lacks layers that it had applied, and silence.
	processing    sync.Mutex
	hasLostLayers bool
	silence       silence
	// evictedAtStart is the last layer before the window that Open has restored.
	evictedAtStart wire.LayerID

	// feedMu serialises the reading of the feed of blocks. It guards blocksRead, the position in that feed.
	feedMu     sync.Mutex
	blocksRead int64

	// processed is the last processed layer, for readers without a lock.
	processed atomic.Uint32
	// behind is set if the last attempt to process a layer has failed.
	behind atomic.Bool
}

// Open rebuilds the state from the database. Ballots are stored only while Run runs.
func Open(ctx context.Context, params network.Params, deps Deps) (*Engine, error) {
	defer deps.Costs.startTimer(workRecover)()
	if deps.Verifier == nil {
		id := params.Genesis.ID()
		deps.Verifier = keys{signing.NewVerifier(id[:])}
	}
	e := &Engine{
		params:     params,
		genesis:    params.EffectiveGenesis(),
		clock:      params.Clock(),
		deps:       deps,
		strict:     strict.Of(&params),
		index:      deps.Index,
		awaited:    make(map[wire.LayerID]wire.BlockID),
		unservable: newRecent[wire.EpochID](maxUnservable),
		oldNonces:  newRecent[uint64](maxOldNonces),
	}
	if err := e.claimTables(ctx); err != nil {
		return nil, err
	}
	e.validator = proposal.Validator{Params: e.proposalParams()}
	e.Sets = newActiveSets(e)
	e.detector = newDetector(e)
	e.Oracle = e.newOracle()
	e.Certificates = newCertificates(e)
	e.writer = newWriter(e.storeBallots, e.proposalPause())
	e.proposalRows = batcher.New(proposalBatch, e.insertProposals)
	if err := e.restore(ctx); err != nil {
		return nil, fmt.Errorf("restore consensus: %w", err)
	}
	return e, nil
}

// claimTables fails for tables of another network, and for tables that were restored from a
// checkpoint while this process ran.
func (e *Engine) claimTables(ctx context.Context) error {
	expected := db.History{Genesis: e.params.Genesis.ID(), Restored: e.params.Restored}
	stored, err := e.deps.DB.Claim(ctx, expected)
	switch {
	case err != nil:
		return err
	case stored.Genesis != expected.Genesis:
		return fmt.Errorf("%w: it has genesis %s, this node is configured for %s",
			ErrForeignNetwork, stored.Genesis, expected.Genesis)
	case stored.Restored != expected.Restored:
		return fmt.Errorf("%w: it was restored at layer %s, not %s", ErrRestored, stored.Restored, expected.Restored)
	}
	return e.storeGenesis(ctx)
}

// storeGenesis stores the first layer of a history: it is processed, empty, and has the
// opinion on no blocks (spec 06 §12.1). A repeat changes nothing.
func (e *Engine) storeGenesis(ctx context.Context) error {
	if err := e.deps.DB.SetProcessed(ctx, e.genesis, e.genesis); err != nil {
		return err
	}
	return e.deps.DB.SetHashes(ctx, mesh.Step{Layer: e.genesis, Opinion: wire.HashATXList(nil)})
}

func (e *Engine) proposalParams() proposal.Params {
	return proposal.Params{
		LayersPerEpoch: e.params.LayersPerEpoch, LayerSize: e.params.LayerAverageSize,
		Hdist: e.params.Tortoise.Hdist, MaxExceptions: e.params.Tortoise.MaxExceptions,
		EffectiveGenesis: e.genesis, GoldenATX: e.params.Genesis.GoldenATX(),
		Verifier: e.deps.Verifier, MinWeights: e.params.Tortoise.MinimalActiveSetWeight, Strict: e.strict,
	}
}

// Run stores the ballots of handlers, until ctx ends.
func (e *Engine) Run(ctx context.Context) error { return e.writer.run(ctx) }

// currentLayer is the clock's layer.
func (e *Engine) currentLayer() wire.LayerID { return e.clock.LayerAt(e.deps.Now()) }

// checkStarted fails for layers of the future: the tortoise allocates memory for every layer up
// to the highest one.
func (e *Engine) checkStarted(layer wire.LayerID) error {
	if current := e.currentLayer(); layer > current {
		return bus.Errorf(bus.BadRequest, "layer %d has not started, the current layer is %d", layer, current)
	}
	return nil
}

// emitTx adds events to the outbox.
func (e *Engine) emitTx(ctx context.Context, tx db.Queries, bodies ...events.Body) error {
	out := make([]contract.Outgoing, 0, len(bodies))
	for _, body := range bodies {
		o, err := events.New(contract.ConsensusService, e.deps.Now(), "", body)
		if err != nil {
			return err
		}
		out = append(out, o)
	}
	return tx.Emit(ctx, out...)
}
