package smeshing

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/schedules"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// Smesher runs a worker for each identity that this process holds: a few goroutines, which sleep
// nearly all the time.
type Smesher struct {
	cfg  Config
	deps Deps
	// calendar is for epochs and layers. The times of rounds are those of worker.times.
	calendar  atx.Calendar
	schedules *schedules.Store
	division  shared.Value[struct{}]
	search    search
	metrics   *metrics
	prefix    [20]byte
	sleepers  shared.Sleepers
	signing   *batcher.Batcher[guard.Item, guard.SignResult]
	checking  *batcher.Batcher[intake.Item, atx.Outcome]
	storing   *batcher.Batcher[intake.Item, atx.Outcome]
	stepping  *batcher.Batcher[stepRow, struct{}]
	emitting  *batcher.Batcher[contract.Outgoing, struct{}]
	// registering has a batcher for each PoET.
	registering map[string]*batcher.Batcher[registrationRow, bool]
	// turns is for inTurn. files bounds the backups that are written at a time, because each blocks a thread.
	turns, files *semaphore.Weighted
	// preparing has the work from the opening of a window to the signature of a challenge.
	preparing shared.Activity

	coinbase atomic.Pointer[wire.Address]
	options  atomic.Pointer[contract.DataOptions]
	running  atomic.Bool
	waiting  atomic.Bool  // the supervised identity waits for its operator
	updates  actor.Signal // wakes Run

	// supervisor restarts a worker that panics.
	supervisor actor.Supervisor
	goroutines actor.Group

	mu      sync.Mutex
	workers map[wire.NodeID]*handle

	// step is a hook of tests, which return an error to simulate a crash.
	step func(place string) error
}

// New returns a Smesher that starts workers as soon as it runs.
func New(cfg Config, deps Deps) (*Smesher, error) {
	if err := deps.check(); err != nil {
		return nil, err
	}
	cfg.Units = cmp.Or(cfg.Units, cfg.Network.Post.MinNumUnits)
	s := &Smesher{
		cfg: cfg, deps: deps, calendar: atx.CalendarOf(&cfg.Network), prefix: cfg.Network.Genesis.ID(),
		workers: make(map[wire.NodeID]*handle),
		turns:   semaphore.NewWeighted(32), files: semaphore.NewWeighted(64),
		step: func(string) error { return nil },
	}
	s.signing = batcher.New(1<<12, deps.Sign)
	s.checking, s.storing = s.batchATXs(deps.Intake.Check), s.batchATXs(deps.Intake.Handle)
	s.stepping = batcher.New(1<<10, s.saveSteps)
	s.emitting = batcher.New(1<<10, s.saveEvents)
	s.registering = make(map[string]*batcher.Batcher[registrationRow, bool])
	for _, server := range deps.PoETs.All() {
		s.registering[server.Name()] = batcher.New(1<<10, s.saveRegistrations)
	}
	s.schedules = &schedules.Store{DB: deps.DB, Network: &s.cfg.Network, Set: cfg.Schedules, Now: deps.Clock.Now}
	s.division.ErrorTTL = cfg.RetryInterval
	s.SetCoinbase(cfg.Coinbase)
	s.SetDataOptions(contract.DataOptions{})
	s.running.Store(true)
	s.metrics = newMetrics(deps.Registry, s)
	s.supervisor = actor.Supervisor{Log: deps.Log, Restarts: s.metrics.restarts}
	return s, nil
}

func (s *Smesher) batchATXs(
	validate func(context.Context, []intake.Item, wire.EpochID) ([]atx.Outcome, error),
) *batcher.Batcher[intake.Item, atx.Outcome] {
	return batcher.New(1<<9, func(ctx context.Context, items []intake.Item) ([]atx.Outcome, error) {
		return validate(ctx, items, s.calendar.EpochAt(s.deps.Clock.Now()))
	})
}
