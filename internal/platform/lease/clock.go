package lease

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/clock"
)

// Clock replaces the machine's clocks in a test.
type Clock interface {
	// Read returns the time since boot, including suspended time, and the wall clock.
	Read() (boot time.Duration, wall time.Time)
	// Timer implements clock.Timer.
	Timer(d time.Duration) (fired <-chan time.Time, stop func())
}

// LeaseTimer returns the timer for renewals and heartbeats. It is nil, which is the machine's, without a LeaseClock.
func (p Process) LeaseTimer() clock.Timer {
	if p.LeaseClock == nil {
		return nil
	}
	return p.LeaseClock.Timer
}

// instant is a reading of both clocks.
type instant struct {
	boot time.Duration
	wall time.Time
}

func (p Process) now() instant {
	read := SystemClock
	if p.LeaseClock != nil {
		read = p.LeaseClock.Read
	}
	boot, wall := read()
	return instant{boot, wall.Round(0)}
}

// since returns the elapsed time; the clock that counted more decides.
func (i instant) since(earlier instant) time.Duration {
	return max(i.boot-earlier.boot, i.wall.Sub(earlier.wall))
}
