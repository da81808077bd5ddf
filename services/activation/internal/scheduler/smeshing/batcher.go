package smeshing

import (
	"context"
	"sync"
	"time"
)

// batcher collects items while a call runs and passes them to the next call together. An item that
// arrives while no call runs does not wait.
type batcher[I, O any] struct {
	run func(ctx context.Context, items []I) ([]O, error)
	// maxBatch bounds the items of a call.
	maxBatch int

	mu      sync.Mutex
	waiting []*call[I, O]
	busy    bool
}

type call[I, O any] struct {
	item I
	out  O
	err  error
	done chan struct{}
}

// batchTimeout bounds a call. It does not end with the context of one caller, because other callers
// wait for it too.
const batchTimeout = time.Minute

// do returns the item's result.
func (g *batcher[I, O]) do(ctx context.Context, item I) (O, error) {
	c := &call[I, O]{item: item, done: make(chan struct{})}
	g.mu.Lock()
	g.waiting = append(g.waiting, c)
	if !g.busy {
		g.busy = true
		go g.work(context.WithoutCancel(ctx))
	}
	g.mu.Unlock()
	select {
	case <-ctx.Done():
		var none O
		return none, context.Cause(ctx)
	case <-c.done:
		return c.out, c.err
	}
}

func (g *batcher[I, O]) work(ctx context.Context) {
	for {
		g.mu.Lock()
		calls := g.waiting[:min(len(g.waiting), g.maxBatch)]
		g.waiting = g.waiting[len(calls):]
		if g.busy = len(calls) > 0; !g.busy {
			g.waiting = nil
			g.mu.Unlock()
			return
		}
		g.mu.Unlock()
		g.runBatch(ctx, calls)
	}
}

func (g *batcher[I, O]) runBatch(ctx context.Context, calls []*call[I, O]) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	items := make([]I, len(calls))
	for i := range calls {
		items[i] = calls[i].item
	}
	out, err := g.run(ctx, items)
	for i, c := range calls {
		if c.err = err; err == nil {
			c.out = out[i]
		}
		close(c.done)
	}
}
