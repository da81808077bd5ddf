package smeshing

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/schedules"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// The limits of the work that the workers do together.
const (
	signatureBatchSize  = 4096
	atxBatchSize        = 512
	rowBatchSize        = 1024
	maxThrottledWorkers = 32
	maxBackupWriters    = 64
)

// Smesher runs a worker for each identity that this process holds. A worker is a few goroutines, which sleep nearly all
// the time.
type Smesher struct {
	cfg  Config
	deps Deps
	// calendar is for epochs and layers only. The times of rounds depend on the schedule: see identity.times.
	calendar  atx.Calendar
	genesisID [20]byte
	schedules *schedules.Store
	metrics   *metrics

	// One worker does this work for all.
	lastRebalance shared.Value[struct{}]
	searches      searchCache
	sharedTimers  shared.Sleepers

	// Each batcher merges the concurrent calls of many workers.
	signer              *batcher.Batcher[guard.Item, guard.SignResult]
	atxValidator        *batcher.Batcher[intake.Item, atx.Outcome]
	atxWriter           *batcher.Batcher[intake.Item, atx.Outcome]
	backupSyncer        *batcher.Batcher[string, struct{}]
	stepWriter          *batcher.Batcher[stepRow, struct{}]
	eventWriter         *batcher.Batcher[contract.Outgoing, struct{}]
	registrationWriters map[string]*batcher.Batcher[registrationRow, bool] // by the PoET's address

	// databaseSlots limits the workers in identity.throttled.
	databaseSlots *semaphore.Weighted
	// awaitingData counts the workers that poll the database for their missing data.
	awaitingData atomic.Int32
	// backupSlots limits the backups that are written at a time, because each blocks a thread.
	backupSlots *semaphore.Weighted
	// urgentWork is the work from the opening of a window to the signature of a challenge. Registrations yield to it.
	urgentWork shared.Activity
	// duties are the steps that cost an epoch if they fail for long: a first registration, a PoET proof, a publication.
	duties shared.Duties

	// Operators change these settings while the node runs.
	coinbase         atomic.Pointer[wire.Address]
	options          atomic.Pointer[contract.DataOptions]
	running          atomic.Bool
	supervisedPaused atomic.Bool

	// updates wakes Run.
	updates actor.Signal
	// gaveUp is notified when an ATX may have been missed apart from a deadline.
	gaveUp actor.Signal
	// supervisor restarts a worker that panics.
	supervisor actor.Supervisor
	goroutines actor.Group

	mu      sync.Mutex
	workers map[wire.NodeID]*workerHandle

	// failpoint is called around each durable write. Tests return an error from it to simulate a crash at that place.
	failpoint func(place string) error
}

// New returns a Smesher that starts workers as soon as it runs.
func New(cfg Config, deps Deps) (*Smesher, error) {
	if err := deps.check(); err != nil {
		return nil, err
	}
	deps.setDefaults()
	deps.Clock.Jumps = new(clock.Jumps) // each identity has a wait
	cfg.Units = cmp.Or(cfg.Units, cfg.Network.Post.MinNumUnits)
	s := &Smesher{
		cfg:           cfg,
		deps:          deps,
		calendar:      atx.CalendarOf(&cfg.Network),
		genesisID:     cfg.Network.Genesis.ID(),
		databaseSlots: semaphore.NewWeighted(maxThrottledWorkers),
		backupSlots:   semaphore.NewWeighted(maxBackupWriters),
		workers:       make(map[wire.NodeID]*workerHandle),
		failpoint:     func(string) error { return nil },
	}
	s.createBatchers()
	s.schedules = &schedules.Store{DB: deps.DB, Network: &s.cfg.Network, Set: cfg.Schedules, Now: deps.Clock.Now}
	s.lastRebalance.ErrorTTL = cfg.RetryInterval
	s.SetCoinbase(cfg.Coinbase)
	s.SetDataOptions(contract.DataOptions{})
	s.running.Store(true)
	s.metrics = newMetrics(deps.Registry, s)
	health.Of(deps.Log).Watch(deps.PoETs.Findings)
	s.supervisor = actor.Supervisor{Log: deps.Log, Restarts: s.metrics.restarts}
	return s, nil
}

// StalledFor returns for how long identities have been trying to register, fetch or publish, without any success.
func (s *Smesher) StalledFor() time.Duration { return s.duties.StalledFor() }

func (s *Smesher) createBatchers() {
	s.signer = batcher.New(signatureBatchSize, s.deps.Sign)
	s.atxValidator = s.newATXBatcher(s.deps.Intake.Check)
	s.atxWriter = s.newATXBatcher(s.deps.Intake.Handle)
	s.backupSyncer = batcher.New(maxBackupWriters, syncBackups)
	s.stepWriter = batcher.New(rowBatchSize, s.saveSteps)
	s.eventWriter = batcher.New(rowBatchSize, s.saveEvents)
	s.registrationWriters = make(map[string]*batcher.Batcher[registrationRow, bool])
	for _, server := range s.deps.PoETs.All() {
		s.registrationWriters[server.Name()] = batcher.New(rowBatchSize, s.saveRegistrations)
	}
}

func (s *Smesher) newATXBatcher(
	validate func(context.Context, []intake.Item, wire.EpochID) ([]atx.Outcome, error),
) *batcher.Batcher[intake.Item, atx.Outcome] {
	return batcher.New(atxBatchSize, func(ctx context.Context, items []intake.Item) ([]atx.Outcome, error) {
		return validate(ctx, items, s.currentEpoch())
	})
}
