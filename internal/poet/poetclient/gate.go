package poetclient

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// failureCost is how long each failed request delays the next ones. So thousands of identities
// that retry send a failing server at most 500 requests a second.
const failureCost = 2 * time.Millisecond

// gate is the share of requests of one server. Requests pass it in the order of their arrival.
type gate struct {
	// head is held by the request that is next.
	head  chan struct{}
	slots chan struct{}

	mu        sync.Mutex
	notBefore time.Time
}

func newGate(slots int) *gate {
	return &gate{head: make(chan struct{}, 1), slots: make(chan struct{}, max(slots, 1))}
}

// do holds a slot for one request and its reply, and never during a backoff.
func (g *gate) do(ctx context.Context, request func() error) error {
	if err := g.enter(ctx); err != nil {
		return err
	}
	defer func() { <-g.slots }()
	err := request()
	if err != nil && ctx.Err() == nil {
		g.delay(failureCost)
	}
	return err
}

func (g *gate) enter(ctx context.Context) error {
	if err := acquire(ctx, g.head); err != nil {
		return err
	}
	defer func() { <-g.head }()
	if d := g.delay(0); d > 0 {
		if err := actor.Sleep(ctx, d); err != nil {
			return err
		}
	}
	return acquire(ctx, g.slots)
}

// delay adds to the time until the next request, and returns that time.
func (g *gate) delay(more time.Duration) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	d := max(g.notBefore.Sub(now), 0) + more
	g.notBefore = now.Add(d)
	return d
}

func acquire(ctx context.Context, slots chan<- struct{}) error {
	select {
	case slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
