package smeshing

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/wire"
)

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

// Notify makes Run compare workers with leases. It never blocks.
func (s *Smesher) Notify() { s.updates.Notify() }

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

// Stop stops all workers, waits for them and returns their identities.
func (s *Smesher) Stop() []wire.NodeID {
	s.SetSmeshing(false)
	s.mu.Lock()
	ids := slices.Collect(maps.Keys(s.workers))
	s.mu.Unlock()
	s.End(context.Background(), ids)
	return ids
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
