package clock

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Sleep is actor.Sleep with this timer. A nil Timer is the machine's.
func (t Timer) Sleep(ctx context.Context, d time.Duration) error {
	if t == nil {
		return actor.Sleep(ctx, d)
	}
	fired, stop := t(d)
	defer stop()
	return await(ctx, fired)
}

// Every is actor.Every with this timer. A nil Timer is the machine's.
//
// The timer that has started a round is stopped only after that round. So the clock of a test knows when the work is
// done that was due.
func (t Timer) Every(ctx context.Context, interval time.Duration) func(body func() bool) {
	if t == nil {
		return actor.Every(ctx, interval)
	}
	return func(body func() bool) {
		endRound := func() {}
		defer func() { endRound() }()
		for ctx.Err() == nil {
			next, stopNext := t(interval)
			again := body()
			endRound()
			endRound = stopNext
			if !again || await(ctx, next) != nil {
				return
			}
		}
	}
}

// await returns nil when a timer has fired, or the cause of ctx's end before.
func await(ctx context.Context, fired <-chan time.Time) error {
	select {
	case <-ctx.Done():
	case <-fired:
	}
	return context.Cause(ctx)
}
