package smeshing

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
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
func (i *identity) untilRound(now time.Time) time.Duration {
	return i.times().RoundStart(i.times().PlanChallenge(now, nil).Publish).Sub(now)
}

// retryAt returns the end of a pause of d after a failure. It is earlier if a round begins soon.
func (i *identity) retryAt(d time.Duration) time.Time {
	now := i.now()
	return now.Add(min(d, max(i.untilRound(now)/pauseParts, minPause)))
}

// poetPause returns the pause after the nth failure of a PoET.
func (s *Smesher) poetPause(n int) time.Duration {
	return actor.Backoff{Initial: min(s.cfg.RetryInterval, poets.MaxTry), Max: poets.MaxTry}.Pause(n)
}

// tryParts are the parts of the time that is left which the first tries get; the next one gets all of it.
var tryParts = [...]time.Duration{7, 3}

// tryEnds returns the deadline of a try to register after some that timed out.
func tryEnds(now, closes time.Time, timeouts int) time.Time {
	left := closes.Sub(now)
	if timeouts < len(tryParts) {
		left = min(left, max(left/tryParts[timeouts], minTry))
	}
	return now.Add(min(left, poets.MaxTry))
}

// inTurn is inTime for steps with several statements. Only a few identities run them at a time. Otherwise thousands
// would advance in lockstep through the queue for connections, and all would time out before one has finished.
func (i *identity) inTurn(ctx context.Context, what string, f func(context.Context) error) error {
	defer i.preparing.Begin()()
	if i.turns.Acquire(ctx, 1) != nil {
		return context.Cause(ctx)
	}
	defer i.turns.Release(1)
	return i.inTime(ctx, what, f)
}

// inTime calls f up to three times, if it neither succeeds nor fails in its part of the time until
// the next round: one, two and four sevenths. The last call is not cancelled, so that a slow server
// is not mistaken for a dead one. A repeat of f must be harmless.
func (i *identity) inTime(ctx context.Context, what string, f func(context.Context) error) error {
	for _, parts := range tryParts {
		now := i.now()
		timeout := max(i.untilRound(now)/parts, minTry)
		try, cancel := i.deps.Clock.WithDeadline(ctx, now.Add(timeout))
		err := f(try)
		timedOut := try.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !timedOut {
			return err
		}
		i.log.Warn("step of identity timed out; retrying", "what", what, "timeout", timeout, "err", err)
	}
	return f(ctx)
}
