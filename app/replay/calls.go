package replay

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/app/node"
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
	began := time.Now()
	backoff := actor.Backoff{Initial: time.Millisecond, Max: 2 * time.Second}
	var minPause time.Duration
	failed := 0 // only internal errors count, and only while the database is available
	for attempt := 1; ; attempt++ {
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
			minPause = max(minPause, 100*time.Millisecond)
		case errors.Is(err, bus.DeadlineExceeded), errors.Is(err, bus.Unavailable), errors.Is(err, bus.Draining):
			minPause = max(minPause, 50*time.Millisecond)
		default:
			return fmt.Errorf("%s: %w", what, err)
		}
		if failed >= maxFailures || time.Since(began) > retryTimeout {
			return fmt.Errorf("%s: %w", what, err)
		}
		if waited := time.Since(began); waited > noticeAfter && !errors.Is(err, bus.Busy) {
			r.notices.Do(func() { r.progress.Notice("waiting since %s: %s: %v", waited.Round(time.Second), what, err) })
		}
		if err := actor.Sleep(ctx, max(minPause, backoff.Pause(attempt))); err != nil {
			return err
		}
	}
}

func (r *run) once(ctx context.Context, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return request(ctx)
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
