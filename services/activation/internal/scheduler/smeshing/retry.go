package smeshing

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// An identity that misses the start of a PoET round loses an epoch. So no pause and no unanswered request may use up
// the time until then (docs/design/consensus.md).
const (
	// pauseDivisor limits a pause after a failure to a seventh of the time that is left.
	pauseDivisor = 7
	minPause     = 250 * time.Millisecond
	minTimeout   = time.Second
)

// timeoutDivisors give the first try a seventh of the time that is left, and the second try a third of the rest. The
// third try gets all that remains, so each try has twice as long as the try before.
var timeoutDivisors = [...]time.Duration{7, 3}

// nextRoundStart returns when the next PoET round of a schedule starts.
func nextRoundStart(times atx.Calendar, now time.Time) time.Time {
	return times.RoundStart(times.PlanChallenge(now, nil).Publish)
}

func (i *identity) untilNextRound(now time.Time) time.Duration {
	return nextRoundStart(i.times(), now).Sub(now)
}

// retryAt returns the end of a pause that begins now. It shortens the pause if a round starts soon.
func (i *identity) retryAt(pause time.Duration) time.Time {
	now := i.now()
	longest := max(i.untilNextRound(now)/pauseDivisor, minPause)
	return now.Add(min(pause, longest))
}

// poetBackoff returns the pause after a number of failed requests to a PoET.
func (s *Smesher) poetBackoff(failures int) time.Duration {
	return actor.Backoff{Initial: min(s.cfg.RetryInterval, poets.MaxTry), Max: poets.MaxTry}.Pause(failures)
}

// tryDeadline returns the deadline of a try to register. timeouts counts the earlier tries that have timed out.
func tryDeadline(now, roundStart time.Time, timeouts int) time.Time {
	timeLeft := roundStart.Sub(now)
	timeout := timeLeft
	if timeouts < len(timeoutDivisors) {
		timeout = max(timeLeft/timeoutDivisors[timeouts], minTimeout)
	}
	return now.Add(min(timeout, timeLeft, poets.MaxTry))
}

// throttled is retryIfHung for work with several SQL statements, which only a few identities may do at a time.
// Otherwise thousands would advance in lockstep through the queue for connections, and all would time out together.
func (i *identity) throttled(ctx context.Context, what string, work func(context.Context) error) error {
	endUrgentWork := i.urgentWork.Begin()
	defer endUrgentWork()
	if err := i.databaseSlots.Acquire(ctx, 1); err != nil {
		return context.Cause(ctx)
	}
	defer i.databaseSlots.Release(1)
	return i.retryIfHung(ctx, what, work)
}

// retryIfHung calls work with a timeout, and calls it again only if it has timed out. The third and last call has no
// timeout, so that a slow server is not mistaken for a dead one. work must be idempotent.
func (i *identity) retryIfHung(ctx context.Context, what string, work func(context.Context) error) error {
	for _, divisor := range timeoutDivisors {
		now := i.now()
		timeout := max(i.untilNextRound(now)/divisor, minTimeout)
		tryCtx, cancel := i.deps.Clock.WithDeadline(ctx, now.Add(timeout))
		err := work(tryCtx)
		timedOut := tryCtx.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !timedOut {
			return err
		}
		i.log.Warn("step of identity timed out; retrying", "what", what, "timeout", timeout, "err", err)
	}
	return work(ctx)
}
