package clock

import (
	"cmp"
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// recheck is how long a timer is trusted until the wall clock is read again.
const recheck = time.Second

// Timer fires once after d, unless stop is called before.
type Timer func(d time.Duration) (fired <-chan time.Time, stop func())

// Clock reads the time and waits.
type Clock struct {
	Now func() time.Time
	// Timer is the machine's if nil.
	Timer Timer
	// Jumps, while it is watched, spares each wait from reading the time every second; optional.
	Jumps *Jumps
}

func system(d time.Duration) (fired <-chan time.Time, stop func()) {
	if d == recheck {
		d = actor.OnBeat(time.Now(), d)
	}
	t := time.NewTimer(d)
	return t.C, func() { t.Stop() }
}

// TimerFor returns a timer that fires at the given time or in a second, whichever is
// earlier: then the time has to be read again.
func (c Clock) TimerFor(at time.Time) (fired <-chan time.Time, stop func()) {
	return c.timerWithin(at, recheck)
}

func (c Clock) timerWithin(at time.Time, longest time.Duration) (fired <-chan time.Time, stop func()) {
	timer := c.Timer
	if timer == nil {
		timer = system
	}
	return timer(min(max(at.Sub(c.Now()), 0), longest))
}

// Sleep returns nil when the time has reached at, or the cause of ctx's end before.
func (c Clock) Sleep(ctx context.Context, at time.Time) error { return c.Until(ctx, at, nil) }

// Until returns nil at the given time, or earlier if notified receives; notified may be
// nil. It returns the cause of ctx's end.
func (c Clock) Until(ctx context.Context, at time.Time, notified <-chan struct{}) error {
	for c.Now().Before(at) {
		longest, jumped := c.Jumps.trust(at)
		fired, stop := c.timerWithin(at, longest)
		if !c.Now().Before(at) {
			// A clock that was moved meanwhile does not fire this timer.
			stop()
			continue
		}
		select {
		case <-ctx.Done():
			stop()
			return context.Cause(ctx)
		case <-notified:
			stop()
			return nil
		case <-fired:
			stop()
		case <-jumped:
			stop()
		}
	}
	return context.Cause(ctx)
}

// WithDeadline returns a context that ends with context.DeadlineExceeded as its cause
// when the time reaches at.
func (c Clock) WithDeadline(ctx context.Context, at time.Time) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if !c.Now().Before(at) {
		cancel(context.DeadlineExceeded)
	}
	actor.Detach(func() error { return cmp.Or(c.Sleep(ctx, at), context.DeadlineExceeded) }, cancel)
	return ctx, func() { cancel(context.Canceled) }
}

// Mark is a time of a wall clock that advances with the machine's monotonic clock, which cannot be set.
type Mark struct{ wall, monotonic time.Time }

// MarkAt returns the mark of a time that was read just now.
func MarkAt(wall time.Time) Mark { return Mark{wall.Round(0), time.Now()} }

// Now returns what that wall clock shows, unless it has jumped.
func (m Mark) Now() time.Time { return m.wall.Add(time.Since(m.monotonic)) }
