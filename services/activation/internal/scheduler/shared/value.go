package shared

import (
	"context"
	"math"
	"sync"
	"time"
)

// Forever is the TTL of values that never change.
const Forever time.Duration = math.MaxInt64

// Value is a cached value that many callers need and one of them fetches. Errors are not cached.
// The zero Value is empty.
type Value[T any] struct {
	mu      sync.Mutex
	value   T
	fetched time.Time
	valid   bool
	running *flight[T]
}

// flight is a fetch in progress.
type flight[T any] struct {
	done chan struct{}
	// finished is false if the caller panicked or its context ended, which does not concern others.
	finished bool
	value    T
	err      error
}

// Get returns the value if it is younger than ttl. Otherwise it calls fetch, or waits for the caller
// that does.
func (v *Value[T]) Get(
	ctx context.Context, now func() time.Time, ttl time.Duration, fetch func(context.Context) (T, error),
) (T, error) {
	for ctx.Err() == nil {
		v.mu.Lock()
		if v.valid && (ttl == Forever || ttl > 0 && now().Sub(v.fetched) < ttl) {
			defer v.mu.Unlock()
			return v.value, nil
		}
		f := v.running
		if f == nil {
			f = &flight[T]{done: make(chan struct{})}
			v.running = f
			v.mu.Unlock()
			return v.run(ctx, f, now, fetch)
		}
		v.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-f.done:
			if f.finished {
				return f.value, f.err
			}
		}
	}
	var none T
	return none, context.Cause(ctx)
}

func (v *Value[T]) run(
	ctx context.Context, f *flight[T], now func() time.Time, fetch func(context.Context) (T, error),
) (T, error) {
	defer func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.running = nil
		if f.finished && f.err == nil {
			v.value, v.fetched, v.valid = f.value, now(), true
		}
		close(f.done)
	}()
	f.value, f.err = fetch(ctx)
	f.finished = f.err == nil || ctx.Err() == nil
	return f.value, f.err
}

// Invalidate makes the next Get fetch the value.
func (v *Value[T]) Invalidate() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.valid = false
}
