package lease

import (
	"time"

	"golang.org/x/sys/unix"
)

// SystemClock reads the machine's clocks.
func SystemClock() (time.Duration, time.Time) {
	var ts unix.Timespec
	wall := time.Now()
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
		return 0, wall // only the wall clock counts
	}
	return time.Duration(ts.Nano()), wall
}
