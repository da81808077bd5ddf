package shared

import (
	"context"
	"math"
	"sync"
	"time"
)

// Forever is the TTL of values that never change.
const Forever time.Duration = math.MaxInt64

// Value is a cached value that many callers need and one of them fetches. The zero Value is empty.
type Value[T any] struct {
	// ErrorTTL is how long an error is cached, so that each caller does not repeat a fetch that fails.
	ErrorTTL time.Duration

	mu sync.Mutex
	// last is the flight that has finished, running the one that has not.
	last, running *flight[T]
}

// freshOrNextFlight is one fetch of the value, whose result concurrent callers share.
type flight[T any] struct {
	// fetchLock is held by the caller that fetches. If that caller leaves, only its successor wakes up.
	fetchLock chan struct{}
	done      chan struct{}

	value T
	err   error
	at    time.Time
}

// Get returns the value if it is younger than ttl. Otherwise it calls fetch, or waits for the caller
// that does.
func (v *Value[T]) Get(
	ctx context.Context, now func() time.Time, ttl time.Duration, fetch func(context.Context) (T, error),
) (T, error) {
	var none T
	if ctx.Err() != nil {
		return none, context.Cause(ctx)
	}
	f := v.freshOrNextFlight(now(), ttl)
	select {
	case <-ctx.Done():
		return none, context.Cause(ctx)
	case <-f.done:
		return f.value, f.err
	case f.fetchLock <- struct{}{}:
		return v.run(ctx, f, now, fetch)
	}
}

// freshOrNextFlight returns the last one if its result is fresh, and otherwise the next one.
func (v *Value[T]) freshOrNextFlight(now time.Time, ttl time.Duration) *flight[T] {
	v.mu.Lock()
	defer v.mu.Unlock()
	if f := v.last; f != nil {
		if f.err != nil {
			ttl = v.ErrorTTL
		}
		isFresh := ttl == Forever || (ttl > 0 && now.Sub(f.at) < ttl)
		if isFresh {
			return f
		}
	}
	if v.running == nil {
		v.running = &flight[T]{fetchLock: make(chan struct{}, 1), done: make(chan struct{})}
	}
	return v.running
}

// run calls fetch, and shares its result with all who wait. If the caller panics or its context ends, that is no result
// for the others, and the flight stays open.
func (v *Value[T]) run(
	ctx context.Context, f *flight[T], now func() time.Time, fetch func(context.Context) (T, error),
) (T, error) {
	defer func() {
		if !closed(f.done) {
			<-f.fetchLock // a waiting caller takes over
		}
	}()
	value, err := fetch(ctx)
	if err != nil && ctx.Err() != nil {
		return value, err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	f.value = value
	f.err = err
	f.at = now()
	v.last = f
	v.running = nil
	close(f.done)
	return value, err
}

// Invalidate makes the next Get fetch the value.
func (v *Value[T]) Invalidate() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.last = nil
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
