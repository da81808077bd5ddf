package poets

import (
	"context"
	"sync"
	"time"
)

// cached is a value that many callers need and one request gets. Errors are not cached.
type cached[T any] struct {
	mu      sync.Mutex
	value   T
	until   time.Time
	valid   bool
	running *attempt[T]
}

// attempt is a request in progress.
type attempt[T any] struct {
	done  chan struct{}
	value T
	err   error
}

// policy is how long a value is cached, and what ends an attempt.
type policy struct {
	now func() time.Time
	// ttl 0 caches nothing, less than 0 caches for ever. limit bounds an attempt.
	ttl, limit time.Duration
	stop       <-chan struct{}
}

// get returns the value, or waits for the attempt to get it. The attempt does not end with ctx,
// because other callers wait for it too.
func (s *cached[T]) get(ctx context.Context, t policy, fetch func(context.Context) (T, error)) (T, error) {
	s.mu.Lock()
	if s.valid && (t.ttl < 0 || t.now().Before(s.until)) {
		defer s.mu.Unlock()
		return s.value, nil
	}
	a := s.running
	if a == nil {
		a = &attempt[T]{done: make(chan struct{})}
		s.running = a
		go s.run(context.WithoutCancel(ctx), a, t, fetch)
	}
	s.mu.Unlock()
	select {
	case <-ctx.Done():
		var none T
		return none, context.Cause(ctx)
	case <-a.done:
		return a.value, a.err
	}
}

func (s *cached[T]) run(ctx context.Context, a *attempt[T], t policy, fetch func(context.Context) (T, error)) {
	ctx, cancel := context.WithTimeout(ctx, t.limit)
	defer cancel()
	go func() {
		select {
		case <-t.stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	a.value, a.err = fetch(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running = nil
	if a.err == nil && t.ttl != 0 {
		s.value, s.valid, s.until = a.value, true, t.now().Add(t.ttl)
	}
	close(a.done)
}

func (s *cached[T]) invalidate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.valid = false
}
