package lease

import "time"

// Clock returns the time since boot, including suspended time, and the wall clock.
type Clock func() (boot time.Duration, wall time.Time)

// instant is a reading of both clocks.
type instant struct {
	boot time.Duration
	wall time.Time
}

func (c Clock) read() instant {
	boot, wall := c()
	return instant{boot, wall.Round(0)}
}

// since returns the elapsed time; the clock that counted more decides.
func (i instant) since(earlier instant) time.Duration {
	return max(i.boot-earlier.boot, i.wall.Sub(earlier.wall))
}
