package smeshing

import (
	"context"
	"time"
)

// An identity that misses the start of a PoET round loses an epoch. So no pause and no unanswered
// request may use up the time until then (ADR 0034).
const (
	// pauseParts bounds a pause after a failure to that part of the time that is left.
	pauseParts = 7
	minPause   = 250 * time.Millisecond
	minTry     = time.Second
)

// untilRound returns the time until the next PoET round begins.
func (w *worker) untilRound(now time.Time) time.Duration {
	return w.calendar.RoundStart(w.calendar.PlanChallenge(now, nil).Publish).Sub(now)
}

// retryAt returns the end of a pause of d after a failure. It is earlier if a round begins soon.
func (w *worker) retryAt(d time.Duration) time.Time {
	now := w.now()
	return now.Add(min(d, max(w.untilRound(now)/pauseParts, minPause)))
}

// inTime calls f up to three times, if it neither succeeds nor fails in its part of the time until
// the next round: one, two and four sevenths. The last call is not cancelled, so that a slow server
// is not mistaken for a dead one. A repeat of f must be harmless.
func (w *worker) inTime(ctx context.Context, what string, f func(context.Context) error) error {
	for _, parts := range []time.Duration{7, 3} {
		now := w.now()
		timeout := max(w.untilRound(now)/parts, minTry)
		try, cancel := w.deps.Clock.WithDeadline(ctx, now.Add(timeout))
		err := f(try)
		timedOut := try.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !timedOut {
			return err
		}
		w.log.Warn("step of identity timed out; retrying", "what", what, "timeout", timeout, "err", err)
	}
	return f(ctx)
}
