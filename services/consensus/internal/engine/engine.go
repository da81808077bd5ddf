package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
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

// Engine is one node's consensus state. It validates ballots and proposals itself, and has parts for the rest.
type Engine struct {
	*core
	Sets         *ActiveSets
	Certificates *Certificates
	Progress     *Progress
	Oracle       *Oracle
	// Beacons has its own lock, which comes before the core's.
	Beacons *beacons.Service

	validator proposal.Validator
	budget    budget
	refusals  refusals
	writer    *writer
	// proposalRows stores proposals, which the writer releases many at a time.
	proposalRows *batcher.Batcher[db.Proposal, struct{}]

	// bases are ballots of the last outputs of hare. The core's lock guards them and oldNonces.
	bases []wire.BallotID
	// oldNonces has the VRF nonces of identities without an ATX in an epoch, by nonceKey.
	oldNonces recent[uint64]
}

// Open rebuilds the state from the database. Ballots are stored only while Run runs.
func Open(ctx context.Context, params network.Params, deps Deps) (*Engine, error) {
	defer deps.Costs.time(workRecover)()
	if deps.Verifier == nil {
		id := params.Genesis.ID()
		deps.Verifier = keys{signing.NewVerifier(id[:])}
	}
	c := &core{
		params: params, genesis: params.EffectiveGenesis(), clock: params.Clock(), deps: deps,
		index: deps.Index, awaited: make(map[wire.LayerID]wire.BlockID),
	}
	e := &Engine{core: c, Sets: newActiveSets(c), oldNonces: newRecent[uint64](maxOldNonces)}
	if err := e.claim(ctx); err != nil {
		return nil, err
	}
	e.validator = proposal.Validator{Params: e.proposalParams()}
	e.proposalRows = batcher.New(proposalBatch, e.insertProposals)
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

// Run stores the ballots of handlers, until ctx ends.
func (e *Engine) Run(ctx context.Context) error { return e.writer.run(ctx) }
