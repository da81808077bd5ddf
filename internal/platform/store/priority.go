package store

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/semaphore"
)

type (
	lowPriorityKey struct{}
	// admittedKey marks the context of an acquisition that has one of the places.
	admittedKey struct{}
)

// WithLowPriority marks the statements of one of many workers that may all wake at the same moment. A pool hands out
// its connections in the order of arrival, but only a few such statements stand in that queue at a time. So an unmarked
// statement, such as the renewal of a lease or the signature of a vote, never waits behind thousands of them. What a
// worker signs itself, such as its ATX, is marked too.
func WithLowPriority(ctx context.Context) context.Context {
	return context.WithValue(ctx, lowPriorityKey{}, true)
}

// admission lets statements of low priority into the queue of a pool. It is a tracer, because a pool has no other hook
// that runs before it waits.
type admission struct {
	// places are held only while waiting for a connection, and not while using it.
	places *semaphore.Weighted
}

// TraceAcquireStart implements pgxpool.AcquireTracer.
func (a admission) TraceAcquireStart(
	ctx context.Context, _ *pgxpool.Pool, _ pgxpool.TraceAcquireStartData,
) context.Context {
	if ctx.Value(lowPriorityKey{}) == nil {
		return ctx
	}
	if err := a.places.Acquire(ctx, 1); err != nil {
		return ctx // it has ended, so the pool fails too
	}
	return context.WithValue(ctx, admittedKey{}, true)
}

// TraceAcquireEnd implements pgxpool.AcquireTracer.
func (a admission) TraceAcquireEnd(ctx context.Context, _ *pgxpool.Pool, _ pgxpool.TraceAcquireEndData) {
	if ctx.Value(admittedKey{}) != nil {
		a.places.Release(1)
	}
}
