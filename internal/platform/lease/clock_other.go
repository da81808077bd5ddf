//go:build !linux

package lease

import "time"

var started = time.Now()

// SystemClock reads the machine's clocks. Only the wall clock includes suspended time here.
func SystemClock() (time.Duration, time.Time) {
	now := time.Now()
	return now.Sub(started), now
}
