package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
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

// Engine is one node's consensus state.
type Engine struct {
	params    network.Params
	genesis   wire.LayerID
	clock     layerclock.Clock
	validator proposal.Validator
	deps      Deps

	// mu guards the pure state below. It is not held across I/O.
	mu       sync.RWMutex
	tortoise *tortoise.Tortoise
	index    *Index
	mesh     *mesh.Mesh
	// seen is the highest layer with ballots of which an event was published.
	seen wire.LayerID
	// lastBlock is the highest layer with an applied block; 0 if there was none yet.
	lastBlock wire.LayerID
	// awaited are the certified blocks that are not stored yet. Only a committee can add one.
	awaited map[wire.LayerID]wire.BlockID
	// bases are ballots of the last outputs of hare.
	bases []wire.BallotID
	// unservable has the ballots that a new node cannot validate, with the epoch from which on it can.
	unservable recent[wire.EpochID]
	// oldNonces has the VRF nonces of identities without an ATX in an epoch, by nonceKey.
	oldNonces recent[uint64]

	sets     *sets
	budget   budget
	refusals refusals

	// beacons has its own lock, which comes before mu.
	beacons *beacons.Service

	// processing serialises the processing and the import of layers.
	processing sync.Mutex
	// incomplete is set while the state lacks layers that it had applied. Guarded by
	// processing.
	incomplete bool
	// certifying guards the certifier, and the outputs and certificates in the database.
	// Lock it after processing.
	certifying sync.Mutex
	certifier  *block.Certifier
	oracle     *Oracle

	// feeding serialises the reading of the feed of blocks, and guards the last row that was read.
	feeding    sync.Mutex
	blocksRead int64

	processed atomic.Uint32
	behind    atomic.Bool
	writer    *writer
	// proposalRows stores proposals, which the writer releases many at a time.
	proposalRows *batcher.Batcher[db.Proposal, struct{}]
}

// Open rebuilds the state from the database. Ballots are stored only while Run runs.
func Open(ctx context.Context, params network.Params, deps Deps) (*Engine, error) {
	defer deps.Costs.time(workRecover)()
	if deps.Verifier == nil {
		id := params.Genesis.ID()
		deps.Verifier = keys{signing.NewVerifier(id[:])}
	}
	e := &Engine{
		params: params, genesis: params.EffectiveGenesis(), deps: deps,
		clock:   params.Clock(),
		index:   deps.Index,
		sets:    newSets(),
		awaited: make(map[wire.LayerID]wire.BlockID),

		unservable: newRecent[wire.EpochID](maxUnservable),
		oldNonces:  newRecent[uint64](maxOldNonces),
	}
	if err := e.claim(ctx); err != nil {
		return nil, err
	}
	e.validator = proposal.Validator{Params: e.proposalParams()}
	e.writer, e.proposalRows = newWriter(e), batcher.New(proposalBatch, e.insertProposals)
	if err := e.restore(ctx); err != nil {
		return nil, fmt.Errorf("restore consensus: %w", err)
	}
	return e, nil
}

// claim fails for tables of another network, and for tables that were restored from a
// checkpoint while this process ran.
func (e *Engine) claim(ctx context.Context) error {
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
		Verifier: e.deps.Verifier, MinWeights: e.params.Tortoise.MinimalActiveSetWeight,
	}
}

// certifierParams are the parameters of spec 06 §2.
func (e *Engine) certifierParams() block.CertifierParams {
	zdist := e.params.Tortoise.Zdist
	return block.CertifierParams{
		EffectiveGenesis: e.genesis, Threshold: e.certifyCommittee()/2 + 1,
		LayerBuffer: zdist, LayersToKeep: 2 * zdist,
	}
}

// certifyCommittee is the size of hare's committee unless the network sets another.
func (e *Engine) certifyCommittee() int {
	if size := e.params.Certificate.CommitteeSize; size != 0 {
		return int(size)
	}
	return int(e.params.Hare3.Committee)
}

// Run stores the ballots of handlers, until ctx ends.
func (e *Engine) Run(ctx context.Context) error { return e.writer.run(ctx) }

// current is the clock's layer.
func (e *Engine) current() wire.LayerID { return e.clock.LayerAt(e.deps.Now()) }

// Status is the node's progress.
type Status struct {
	Current, Processed, Verified, InState wire.LayerID
	// LastBlock is the highest layer with an applied block; 0 if there was none yet.
	LastBlock wire.LayerID
	// Waiting is for how many layers a ballot has been waiting for its epoch's beacon,
	// without which this node cannot vote; 0 if none waits.
	Waiting uint32
}

// TortoiseStatus returns the progress of counting votes.
func (e *Engine) TortoiseStatus() tortoise.Status {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.tortoise.Status()
}

// Status returns the node's progress.
func (e *Engine) Status() Status {
	e.mu.RLock()
	defer e.mu.RUnlock()
	s := Status{
		Current: e.current(), Processed: e.mesh.Processed(),
		Verified: e.tortoise.Verified(), InState: e.mesh.InState(), LastBlock: e.lastBlock,
	}
	if t := e.tortoise.Status(); t.Retriable > 0 {
		s.Waiting = uint32(max(s.Current, t.RetriableSince)-t.RetriableSince) + 1
	}
	return s
}

// evict drops the ATXs of epochs that the tortoise dropped. The lock is held.
func (e *Engine) evict(effects tortoise.Effects) {
	for _, epoch := range effects.DroppedEpochs {
		e.index.drop(epoch + 1)
	}
}
