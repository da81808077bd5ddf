package batcher

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// ErrPanicked is the error of items whose batch panicked in another caller. They are not handled
// again, because one of them may be the cause.
var ErrPanicked = errors.New("batch panicked")

// Batcher collects items while a batch runs, and passes them to the next batch together. An item
// that arrives while no batch runs does not wait.
type Batcher[I, O any] struct {
	run      func(ctx context.Context, items []I) ([]O, error)
	maxBatch int
	// turn is held by the caller that runs a batch.
	turn chan struct{}

	mu      sync.Mutex
	waiting []*call[I, O]
}

type call[I, O any] struct {
	item I
	// alone is set after Postgres has rejected a batch with this item.
	alone bool
	// left is closed when the caller does not wait any more.
	left <-chan struct{}
	out  O
	err  error
	done chan struct{}
}

// batchTimeout bounds a batch, because callers with near deadlines may wait for one without any.
const batchTimeout = time.Minute

// New returns a Batcher that passes up to maxBatch items to run, which returns a result for
// each. A repeat of an item must be harmless. If Postgres rejects a batch, its items are repeated one by one, so that
// only the bad ones fail.
func New[I, O any](maxBatch int, run func(context.Context, []I) ([]O, error)) *Batcher[I, O] {
	return &Batcher[I, O]{run: run, maxBatch: maxBatch, turn: make(chan struct{}, 1)}
}

// Do returns the item's result.
func (b *Batcher[I, O]) Do(ctx context.Context, item I) (O, error) {
	c := &call[I, O]{item: item, left: ctx.Done(), done: make(chan struct{})}
	b.mu.Lock()
	b.waiting = append(b.waiting, c)
	b.mu.Unlock()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-c.done:
			return c.out, c.err
		case b.turn <- struct{}{}:
			b.runNext(ctx)
			if closed(c.done) {
				return c.out, c.err
			}
		}
	}
	var none O
	return none, context.Cause(ctx)
}

// runNext runs a batch and releases the turn.
func (b *Batcher[I, O]) runNext(ctx context.Context) {
	defer func() { <-b.turn }()
	calls := b.next()
	if len(calls) == 0 {
		return
	}
	var out []O
	err := ErrPanicked // unless run returns
	defer func() {
		for i, c := range calls {
			c.err = err
			if err == nil {
				c.out = out[i]
			}
			close(c.done)
		}
	}()
	items := make([]I, len(calls))
	for i := range calls {
		items[i] = calls[i].item
	}
	bounded, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	out, err = b.run(bounded, items)
	mustSplit := len(calls) > 1 && store.Permanent(err)
	if mustSplit || err != nil && ctx.Err() != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, c := range calls {
			c.alone = c.alone || mustSplit
		}
		b.waiting = append(calls, b.waiting...) // for the next caller
		calls = nil
	}
}

// next removes and returns the oldest calls whose callers still wait.
func (b *Batcher[I, O]) next() []*call[I, O] {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = slices.DeleteFunc(b.waiting, func(c *call[I, O]) bool { return closed(c.left) })
	size := min(len(b.waiting), b.maxBatch)
	if size > 0 && b.waiting[0].alone {
		size = 1
	}
	calls := slices.Clone(b.waiting[:size])
	b.waiting = slices.Delete(b.waiting, 0, len(calls))
	return calls
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
