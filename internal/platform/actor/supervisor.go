package actor

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

// ErrDone is returned by actors that have completed, such as a PoET round. The supervisor does not restart them.
var ErrDone = errors.New("actor is done")

// Counter counts restarts: a prometheus.Counter.
type Counter interface{ Inc() }

// Supervisor runs named tasks and restarts those that fail. Create it with NewSupervisor.
type Supervisor struct {
	backoff  Backoff
	log      *slog.Logger
	restarts Counter
	total    atomic.Uint64

	mu    sync.Mutex
	tasks map[string]*task
	ended bool
	all   sync.WaitGroup
}

type task struct {
	cancel context.CancelFunc
	done   chan struct{}
}

// ErrExists is returned by Go if a task with the name is running.
var ErrExists = errors.New("a task with this name is already running")

// NewSupervisor returns a supervisor without tasks. log and restarts may be nil.
func NewSupervisor(b Backoff, log *slog.Logger, restarts Counter) *Supervisor {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	return &Supervisor{backoff: b, log: log, restarts: restarts, tasks: make(map[string]*task)}
}

// Go starts a goroutine that calls f until it returns nil or ErrDone, ctx ends, or Stop is
// called; if f fails or panics, it is called again after a backoff. The error is ErrExists,
// or ErrClosed after Wait.
func (s *Supervisor) Go(ctx context.Context, name string, f func(ctx context.Context) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return ErrClosed
	}
	if _, ok := s.tasks[name]; ok {
		return ErrExists
	}
	ctx, cancel := context.WithCancel(ctx)
	t := &task{cancel, make(chan struct{})}
	s.tasks[name] = t
	s.all.Go(func() {
		s.Supervise(ctx, name, f)
		cancel()
		s.mu.Lock()
		delete(s.tasks, name)
		s.mu.Unlock()
		close(t.done)
	})
	return nil
}

// Supervise does the same as Go in the caller's goroutine. The name is only for logs, and
// Wait does not wait for it.
func (s *Supervisor) Supervise(ctx context.Context, name string, f func(context.Context) error) {
	failures := 0
	for {
		began := time.Now()
		err := Safely(func() error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel() // a panic may have skipped the code that ends what f started
			return f(ctx)
		})
		if err == nil || errors.Is(err, ErrDone) || ctx.Err() != nil {
			return
		}
		if time.Since(began) >= s.backoff.ResetAfter {
			failures = 0
		}
		failures++
		s.total.Add(1)
		if s.restarts != nil {
			s.restarts.Inc()
		}
		pause := s.backoff.Pause(failures)
		s.log.Error("actor failed; restarting", "actor", name, "failures", failures, "pause", pause, "err", err)
		if Sleep(ctx, pause) != nil {
			return
		}
	}
}

// Stop cancels a task and returns when it has ended. It does nothing if there is no such
// task.
func (s *Supervisor) Stop(name string) {
	s.mu.Lock()
	t, ok := s.tasks[name]
	s.mu.Unlock()
	if ok {
		t.cancel()
		<-t.done
	}
}
