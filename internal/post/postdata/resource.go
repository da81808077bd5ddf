package postdata

import (
	"context"
	"slices"
	"sync"
	"time"
)

// resource is something that a limited number of holders use at a time. Of those that wait, the
// one with the earliest deadline is next.
type resource struct {
	mu      sync.Mutex
	free    int
	waiting []*turn // by deadline
}

// turn is the claim of one goroutine to a resource.
type turn struct {
	of       *resource
	deadline time.Time
	held     bool
	granted  chan struct{}
}

func (r *resource) turn(deadline time.Time) *turn {
	return &turn{of: r, deadline: deadline, granted: make(chan struct{}, 1)}
}

// acquire waits for the resource, and returns false if ctx has ended. A holder calls it again
// before each step of its work, and waits only if another one has an earlier deadline.
func (t *turn) acquire(ctx context.Context) bool {
	t.enqueue()
	select {
	case <-t.granted:
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		t.release()
		return false
	}
	return true
}

// enqueue frees what t holds, and queues it by its deadline. Among equal deadlines, a holder stays first.
func (t *turn) enqueue() {
	r := t.of
	r.mu.Lock()
	defer r.mu.Unlock()
	at := slices.IndexFunc(r.waiting, func(other *turn) bool {
		return t.deadline.Before(other.deadline) || t.held && t.deadline.Equal(other.deadline)
	})
	if at < 0 {
		at = len(r.waiting)
	}
	r.waiting = slices.Insert(r.waiting, at, t)
	t.handOver()
}

// releaseAtEnd has the claim end with ctx, also if its holder is in a system call that never returns. end ends it
// earlier.
func (t *turn) releaseAtEnd(ctx context.Context) (end func()) { return atEnd(ctx, t.release) }

// atEnd calls f once: when ctx ends, or when end is called.
func atEnd(ctx context.Context, f func()) (end func()) {
	once := sync.OnceFunc(f)
	stop := context.AfterFunc(ctx, once)
	return func() {
		stop()
		once()
	}
}

// release ends the claim, if there is one.
func (t *turn) release() {
	r := t.of
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = slices.DeleteFunc(r.waiting, func(other *turn) bool { return other == t })
	select {
	case <-t.granted: // while its context ended
	default:
	}
	t.handOver()
}

// handOver frees what t holds, and grants the resource to the first that waits. The caller holds the lock.
func (t *turn) handOver() {
	r := t.of
	if t.held {
		t.held = false
		r.free++
	}
	if r.free > 0 && len(r.waiting) > 0 {
		next := r.waiting[0]
		r.waiting = slices.Delete(r.waiting, 0, 1)
		r.free--
		next.held = true
		next.granted <- struct{}{}
	}
}
