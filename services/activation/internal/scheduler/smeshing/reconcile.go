package smeshing

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/domain/missed"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Run pauses after each reconciliation. The pause grows with the number of workers, because the cost does.
const (
	minReconcilePause       = 100 * time.Millisecond
	reconcilePausePerWorker = 100 * time.Microsecond
)

// workerHandle is how the Smesher observes and stops a worker.
type workerHandle struct {
	term   lease.Term
	cancel context.CancelFunc
	done   chan struct{}
	step   atomic.Pointer[currentStep]
	// scheduleChanged is notified when the row of the identity's schedule has changed.
	scheduleChanged actor.Signal
	// cancelled is guarded by Smesher.mu.
	cancelled bool
}

func (h *workerHandle) stop() {
	h.cancelled = true
	h.cancel()
}

func (h *workerHandle) hasExited() bool {
	select {
	case <-h.done:
		return true
	default:
		return false
	}
}

// Run keeps a worker running for each held identity until ctx ends, and returns when all have stopped. Call it once.
func (s *Smesher) Run(ctx context.Context) error {
	defer s.stopAllWorkers()
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { s.watchSchedules(ctx) })
	group.Spawn(func() { s.deps.Clock.WatchJumps(ctx) })
	group.Spawn(func() { s.restartWhenClockIsSetBack(ctx) })

	// The steps still show what the identities did before this start, so the first record precedes the workers.
	node := &missed.Node{Network: &s.cfg.Network, Schedules: s.cfg.Schedules, Started: s.now()}
	s.recordMissedATXs(ctx, node)
	group.Spawn(func() { s.followMissedATXs(ctx, node) })

	var interval time.Duration
	heldBefore := 0
	for range s.updates.EveryVarying(ctx, func() time.Duration { return interval }) {
		held := s.deps.Held()
		s.reconcile(ctx, held)
		// A short lapse of the leases causes no Notify when it ends.
		interval = s.cfg.Reconcile
		if isSteady := len(held) > 0 && len(held) == heldBefore; isSteady {
			interval = max(interval, s.cfg.Repair)
		}
		heldBefore = len(held)
		pause := max(minReconcilePause, time.Duration(len(held))*reconcilePausePerWorker)
		_ = actor.Sleep(ctx, pause) // the loop checks ctx
	}
	return nil
}

// restartWhenClockIsSetBack stops the workers, which sleep until times that have become distant. Run starts them again,
// and they make new plans.
func (s *Smesher) restartWhenClockIsSetBack(ctx context.Context) {
	last := s.now()
	for range actor.Every(ctx, s.cfg.Reconcile) {
		now := s.now()
		if now.UnixNano() < last.Add(-time.Second).UnixNano() { // Before would use the monotonic clock
			s.cancelWorkers(slices.Collect(maps.Keys(s.deps.Held())))
		}
		last = now
	}
}

// Notify makes Run compare workers with leases. It never blocks.
func (s *Smesher) Notify() { s.updates.Notify() }

// reconcile starts and stops workers, so that each held lease has one. While smeshing is turned off, no lease counts as
// held.
func (s *Smesher) reconcile(ctx context.Context, held map[wire.NodeID]lease.Term) {
	s.mu.Lock()
	defer s.mu.Unlock()
	running := s.running.Load() // read under the lock, so that no worker starts after Stop has listed them
	if !running {
		held = nil
	}
	stopped := s.stopStaleWorkers(held)
	if stopped > 0 && running {
		// This is no warning, because replicas hand identities over routinely. The holder warns of a failed renewal.
		s.deps.Log.Info("identity workers stopped: leases handed over or not trusted", "identities", stopped)
	}
	for id, term := range held {
		if _, hasWorker := s.workers[id]; hasWorker {
			continue // even a stopped worker must exit before its successor starts
		}
		if ctx.Err() == nil && !s.isPaused(id) {
			s.workers[id] = s.startWorker(ctx, id, term)
		}
	}
}

// stopStaleWorkers stops and counts the workers whose lease is no longer held under their term. It forgets the workers
// that have exited. The caller holds s.mu.
func (s *Smesher) stopStaleWorkers(held map[wire.NodeID]lease.Term) (stopped int) {
	for id, handle := range s.workers {
		if held[id] != handle.term && !handle.cancelled {
			handle.stop()
			stopped++
		}
		if handle.hasExited() {
			delete(s.workers, id)
		}
	}
	return stopped
}

// startWorker runs a worker in a new goroutine. After a panic, the supervisor runs a new worker under the same handle.
func (s *Smesher) startWorker(ctx context.Context, id wire.NodeID, term lease.Term) *workerHandle {
	ctx, cancel := context.WithCancel(store.WithLowPriority(ctx)) // all identities have the same deadlines
	handle := &workerHandle{term: term, cancel: cancel, done: make(chan struct{})}
	s.goroutines.Spawn(func() {
		defer s.Notify() // a successor may be waiting to start
		defer close(handle.done)
		defer cancel()
		s.supervisor.Supervise(ctx, "identity/"+id.String(), func(ctx context.Context) error {
			s.newWorker(id, term, &handle.step).run(ctx, &handle.scheduleChanged)
			return nil
		})
	})
	return handle
}

// Stop turns smeshing off, waits for all workers to exit, and returns their identities.
func (s *Smesher) Stop() []wire.NodeID {
	s.SetSmeshing(false)
	s.mu.Lock()
	ids := slices.Collect(maps.Keys(s.workers))
	s.mu.Unlock()
	s.StopWorkers(context.Background(), ids)
	return ids
}

// StopWorkers stops the workers of identities whose leases are about to be released, and waits for them until ctx ends.
func (s *Smesher) StopWorkers(ctx context.Context, ids []wire.NodeID) {
	for _, handle := range s.cancelWorkers(ids) {
		select {
		case <-handle.done:
		case <-ctx.Done():
		}
	}
}

// cancelWorkers stops the workers of some identities, without waiting for them.
func (s *Smesher) cancelWorkers(ids []wire.NodeID) (cancelled []*workerHandle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if handle, ok := s.workers[id]; ok {
			handle.stop()
			cancelled = append(cancelled, handle)
		}
	}
	return cancelled
}

func (s *Smesher) stopAllWorkers() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, handle := range s.workers {
		handle.cancel()
	}
	s.goroutines.Join()
	clear(s.workers)
}
