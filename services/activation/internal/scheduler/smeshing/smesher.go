package smeshing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/batcher"
	"github.com/smeshery/smeshery/internal/platform/lease"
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

// handle is a running worker.
type handle struct {
	term     lease.Term
	cancel   context.CancelFunc
	done     chan struct{}
	position *atomic.Pointer[position]
	// changed is notified when the row of the identity's schedule has changed.
	changed actor.Signal
	// cancelled is guarded by Smesher.mu.
	cancelled bool
}

func (h *handle) stop() {
	h.cancelled = true
	h.cancel()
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

// Coinbase returns the address for ATXs whose PoST proof is not stored yet.
func (s *Smesher) Coinbase() wire.Address { return *s.coinbase.Load() }

// SetCoinbase changes it for all identities.
func (s *Smesher) SetCoinbase(a wire.Address) { s.coinbase.Store(&a) }

// SetDataOptions changes how data of the supervised identity is initialized from now on. Others use
// the defaults, because two identities must never share a directory.
func (s *Smesher) SetDataOptions(o contract.DataOptions) { s.options.Store(&o) }

// DataOptions returns the options that were set last.
func (s *Smesher) DataOptions() contract.DataOptions { return *s.options.Load() }

func (s *Smesher) dataOptionsFor(id wire.NodeID) contract.DataOptions {
	if !s.isSupervised(id) {
		return contract.DataOptions{}
	}
	return s.DataOptions()
}

// isSupervised reports whether an identity smeshes only after its operator starts it (spec 04
// §6.5).
func (s *Smesher) isSupervised(id wire.NodeID) bool { return s.deps.Name(id) == keyfile.LocalName }

// Smeshing reports whether identities smesh, including the supervised one.
func (s *Smesher) Smeshing() bool { return s.running.Load() && !s.waiting.Load() }

// Wait holds the supervised identity back until SetSmeshing is called.
func (s *Smesher) Wait() { s.waiting.Store(true) }

// Waiting reports whether the supervised identity is held back.
func (s *Smesher) Waiting() bool { return s.waiting.Load() }

func (s *Smesher) mustWait(id wire.NodeID) bool { return s.waiting.Load() && s.isSupervised(id) }

// SetSmeshing stops all workers, or lets them resume.
func (s *Smesher) SetSmeshing(on bool) {
	s.waiting.Store(false)
	s.running.Store(on)
	s.Notify()
}

// Notify makes Run compare workers with leases. It never blocks.
func (s *Smesher) Notify() { s.updates.Notify() }

// Stop stops all workers, waits for them and returns their identities.
func (s *Smesher) Stop() []wire.NodeID {
	s.SetSmeshing(false)
	s.mu.Lock()
	ids := slices.Collect(maps.Keys(s.workers))
	s.mu.Unlock()
	s.End(context.Background(), ids)
	return ids
}

// Run pauses for reconcilePause after each comparison, or longer if workers are thousands: each costs time.
const reconcilePause, reconcilePauseEach = 100 * time.Millisecond, 100 * time.Microsecond

// Run runs workers until ctx ends, and returns when all have stopped. It is called once.
func (s *Smesher) Run(ctx context.Context) error {
	defer s.endAll()
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { s.watchSchedules(ctx) })
	last := s.deps.Clock.Now()
	for range s.updates.Every(ctx, s.cfg.Reconcile) {
		now := s.deps.Clock.Now()
		if now.UnixNano() < last.Add(-time.Second).UnixNano() { // by the wall clock
			s.cancel(slices.Collect(maps.Keys(s.deps.Held()))) // they wait for times that have become distant
		}
		last = now
		held := s.reconcile(ctx)
		_ = actor.Sleep(ctx, max(reconcilePause, time.Duration(held)*reconcilePauseEach)) // the loop checks ctx
	}
	return nil
}

// reconcile starts and stops workers according to leases, and returns how many are held.
func (s *Smesher) reconcile(ctx context.Context) int {
	held := s.deps.Held()
	s.mu.Lock()
	defer s.mu.Unlock()
	running := s.running.Load() // under the lock: no worker starts after Stop has listed them
	if !running {
		held = nil
	}
	lost := 0
	for id, r := range s.workers {
		if held[id] != r.term && !r.cancelled {
			r.stop()
			lost++
		}
		select {
		case <-r.done:
			delete(s.workers, id)
		default:
		}
	}
	if lost > 0 && running {
		s.deps.Log.Warn("identity workers stopped: leases not trusted", "identities", lost)
	}
	for id, term := range held {
		if _, ok := s.workers[id]; ok || ctx.Err() != nil || s.mustWait(id) {
			continue // the old worker must end first
		}
		workerCtx, cancel := context.WithCancel(ctx)
		r := &handle{
			term: term, cancel: cancel, done: make(chan struct{}), position: new(atomic.Pointer[position]),
		}
		s.workers[id] = r
		s.goroutines.Spawn(func() {
			defer s.Notify() // its successor waits for its end
			defer close(r.done)
			defer cancel()
			s.supervisor.Supervise(workerCtx, "identity/"+id.String(), func(ctx context.Context) error {
				s.newWorker(id, term, r.position).run(ctx, &r.changed)
				return nil
			})
		})
	}
	return len(held)
}

// End stops the workers of identities whose leases are about to be released, and waits for them until ctx ends.
func (s *Smesher) End(ctx context.Context, ids []wire.NodeID) {
	for _, r := range s.cancel(ids) {
		select {
		case <-r.done:
		case <-ctx.Done():
		}
	}
}

func (s *Smesher) cancel(ids []wire.NodeID) (out []*handle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if r, ok := s.workers[id]; ok {
			r.stop()
			out = append(out, r)
		}
	}
	return out
}

func (s *Smesher) endAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.workers {
		r.cancel()
	}
	s.goroutines.Join()
	clear(s.workers)
}
