package replay

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/app/node"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

const (
	// callTimeout is for one request, which may be queued behind a batch of proofs.
	callTimeout = 5 * time.Minute
	// maxFailures is how often a request may fail while the database is available.
	maxFailures = 6
	// retryTimeout is how long services and database may be unavailable.
	retryTimeout = 15 * time.Minute
	// noticeAfter is when, and how often, a wait is reported to the user.
	noticeAfter = 3 * time.Second
)

// retry repeats a request until it succeeds or fails permanently, with backoff while the
// service or its database is busy or unavailable. All subjects that are used here are
// idempotent.
func (r *run) retry(ctx context.Context, what string, request func(context.Context) error) error {
	w := wait{began: time.Now()}
	for failed := 0; ; {
		err := r.once(ctx, request)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case node.Full(err):
			return fmt.Errorf("%s: the disk is full; free some space and run the same command again: %w", what, err)
		case errors.Is(err, bus.Busy):
		case errors.Is(err, bus.Internal):
			if r.databaseAvailable(ctx) {
				failed++
			}
			w.atLeast(100 * time.Millisecond)
		case errors.Is(err, bus.DeadlineExceeded), errors.Is(err, bus.Unavailable), errors.Is(err, bus.Draining):
			w.atLeast(50 * time.Millisecond)
		default:
			return fmt.Errorf("%s: %w", what, err)
		}
		if failed >= maxFailures || time.Since(w.began) > retryTimeout {
			return fmt.Errorf("%s: %w", what, err)
		}
		if err := r.pause(ctx, &w, what, err); err != nil {
			return err
		}
	}
}

// wait is the state of a request that is retried.
type wait struct {
	began, noticed time.Time
	failures       int
	least          time.Duration
}

func (w *wait) atLeast(d time.Duration) { w.least = max(w.least, d) }

func (r *run) once(ctx context.Context, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return request(ctx)
}

// pause waits for the backoff, or returns if the node fails. It reports long waits to the user.
func (r *run) pause(ctx context.Context, w *wait, what string, why error) error {
	if now := time.Now(); !errors.Is(why, bus.Busy) && now.Sub(w.began) > noticeAfter &&
		now.Sub(w.noticed) > noticeAfter && r.mayNotice(now) {
		w.noticed = now
		r.progress.Notice("waiting since %s: %s: %v", time.Since(w.began).Round(time.Second), what, why)
	}
	w.failures++
	timer := time.NewTimer(max(w.least,
		actor.Backoff{Initial: time.Millisecond, Max: 2 * time.Second}.Pause(w.failures)))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-r.target.Failed():
		return r.target.Err()
	case <-timer.C:
		return nil
	}
}

// mayNotice limits the rate of notices, since many requests may wait for the same service.
func (r *run) mayNotice(now time.Time) bool {
	last := r.noticed.Load()
	return now.UnixNano()-last > int64(noticeAfter) && r.noticed.CompareAndSwap(last, now.UnixNano())
}

func (r *run) databaseAvailable(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return r.target.DB().Ping(ctx) == nil
}

// query retries a read while the database is unavailable.
func (r *run) query(ctx context.Context, what string, read func(context.Context) error) error {
	return r.retry(ctx, what, func(ctx context.Context) error {
		err := read(ctx)
		if err != nil && !r.databaseAvailable(ctx) {
			return fmt.Errorf("%w: %w", bus.Unavailable, err)
		}
		return err
	})
}
