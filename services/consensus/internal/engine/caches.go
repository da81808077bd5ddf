package engine

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recent is a cache by hashes, whose limit keeps peers from filling the memory.
type recent[V any] = cache.LRU[wire.Hash32, V]

func newRecent[V any](limit int) recent[V] { return cache.New[wire.Hash32, V](limit) }

// peek returns the value of a key, or the zero one. It does not count as a use.
func peek[V any](r recent[V], key wire.Hash32) V {
	value, _ := r.Peek(key)
	return value
}

// exclusive is a cache in which one caller at a time works on a key, so that the others use its result.
type exclusive[V any] struct {
	mu     sync.Mutex
	cached recent[V]
	// busy has the keys that are acquired; the channel is closed afterwards.
	busy map[wire.Hash32]chan struct{}
}

func newExclusive[V any](limit int) *exclusive[V] {
	return &exclusive[V]{cached: newRecent[V](limit), busy: make(map[wire.Hash32]chan struct{})}
}

// acquire waits until no other caller has a key, and returns its value, or the zero one.
func (x *exclusive[V]) acquire(ctx context.Context, key wire.Hash32) (value V, _ error) {
	for {
		x.mu.Lock()
		done, busy := x.busy[key]
		if !busy {
			defer x.mu.Unlock()
			x.busy[key] = make(chan struct{})
			return peek(x.cached, key), nil
		}
		x.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
			return value, ctx.Err()
		}
	}
}

// release releases a key that was acquired, and caches its value if that is useful.
func (x *exclusive[V]) release(key wire.Hash32, value V, useful bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if useful {
		x.cached.Add(key, value)
	}
	close(x.busy[key])
	delete(x.busy, key)
}
