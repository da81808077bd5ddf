package actor

import (
	"context"
	"sync"
)

// Group starts goroutines and waits for them. A panic in one of them continues in the goroutine that waits, as if
// that one had called the function. So it reaches the nearest supervisor, and no code on the way can mistake it for an
// error that it may retry or ignore.
//
// The zero value is for goroutines that end by themselves soon, whatever happens to the others. All other goroutines
// need NewGroup, whose context ends the others after a panic, and wakes the goroutine that will wait.
type Group struct {
	cancel  context.CancelCauseFunc
	slots   chan struct{}
	running sync.WaitGroup

	mu       sync.Mutex
	err      error
	panicked *PanicError
}

// NewGroup returns a group, and a context that ends with the first error or panic in it, or when Wait returns.
func NewGroup(ctx context.Context) (*Group, context.Context) {
	ctx, cancel := context.WithCancelCause(ctx)
	return &Group{cancel: cancel}, ctx
}

// NewBackground is NewGroup for goroutines that outlive ctx, such as a writer that is needed until the queues are
// drained. They use the context background, which ends with Stop. The caller goes by foreground, which ends with ctx.
// Both also end with the first error or panic in the group.
func NewBackground(ctx context.Context) (g *Group, background, foreground context.Context) {
	background, endBackground := context.WithCancelCause(context.WithoutCancel(ctx))
	foreground, endForeground := context.WithCancelCause(ctx)
	return &Group{cancel: func(cause error) { endForeground(cause); endBackground(cause) }}, background, foreground
}

// SetLimit makes Go and Spawn block while n goroutines run. Call it before both.
func (g *Group) SetLimit(n int) { g.slots = make(chan struct{}, n) }

// Go runs f in a new goroutine.
func (g *Group) Go(f func() error) {
	g.Spawn(func() {
		if err := f(); err != nil {
			g.mu.Lock()
			defer g.mu.Unlock()
			if g.err == nil {
				g.err = err
			}
			g.end(err)
		}
	})
}

// Spawn is Go for a function that returns no error.
func (g *Group) Spawn(f func()) {
	if g.slots != nil {
		g.slots <- struct{}{}
	}
	g.running.Go(func() {
		if g.slots != nil {
			defer func() { <-g.slots }()
		}
		if p := catch(f); p != nil {
			g.mu.Lock()
			defer g.mu.Unlock()
			if g.panicked == nil {
				g.panicked = p
			}
			g.end(p)
		}
	})
}

// Wait returns the first error when all goroutines have ended. If one of them panicked, Wait panics with the first
// PanicError instead.
func (g *Group) Wait() error {
	g.running.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.end(g.err)
	if g.panicked != nil {
		panic(g.panicked)
	}
	return g.err
}

// Join is Wait for goroutines that return no error.
func (g *Group) Join() { _ = g.Wait() }

// Stop ends the context of NewGroup, and then does what Join does.
func (g *Group) Stop() {
	g.end(context.Canceled)
	g.Join()
}

func (g *Group) end(cause error) {
	if g.cancel != nil {
		g.cancel(cause)
	}
}
