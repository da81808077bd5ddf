package clock

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// tolerance is how far a wall clock may be from the monotonic clock before that counts as a jump. A wait may end that
// much too late.
const tolerance = 100 * time.Millisecond

// Jumps wakes the waits of a Clock when its time is set, or when the machine has been suspended. One goroutine then
// reads the time for any number of waits. The zero value is ready for use.
type Jumps struct {
	// current is nil unless WatchJumps runs.
	current atomic.Pointer[steadyPeriod]
}

// steadyPeriod is the time between two jumps.
type steadyPeriod struct {
	began Mark
	ended chan struct{}
}

// WatchJumps reads the time every second until ctx ends. It needs c.Jumps, and returns at once if c has a Timer.
func (c Clock) WatchJumps(ctx context.Context) {
	if c.Timer != nil {
		return
	}
	defer c.Jumps.begin(nil)
	for range actor.Every(ctx, recheck) {
		now := MarkAt(c.Now())
		if period := c.Jumps.current.Load(); period == nil || now.Now().Sub(period.began.Now()).Abs() > tolerance {
			c.Jumps.begin(&steadyPeriod{began: now, ended: make(chan struct{})})
		}
	}
}

func (j *Jumps) begin(next *steadyPeriod) {
	if last := j.current.Swap(next); last != nil {
		close(last.ended)
	}
}

// trust returns how long a wait for a time may last without reading the clock, unless jumped is closed. That does not
// depend on the clock's present time, because a jump that is undone within a second goes unnoticed. j may be nil.
func (j *Jumps) trust(at time.Time) (longest time.Duration, jumped <-chan struct{}) {
	if j != nil {
		if period := j.current.Load(); period != nil {
			return max(at.Sub(period.began.Now()), recheck), period.ended
		}
	}
	return recheck, nil
}
