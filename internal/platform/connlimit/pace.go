package connlimit

import (
	"time"

	"golang.org/x/time/rate"
)

// Connections per second that a server can set up without delaying other work: gRPC needs 0.2 ms
// of CPU time for one.
const acceptedPerSecond, acceptedBurst = 1000, 4096

// spend takes n tokens, also more than there are, or returns some if n is negative. The result is the time until the
// debt is paid.
func spend(l *rate.Limiter, now time.Time, n int) time.Duration {
	for ; n > l.Burst(); n -= l.Burst() {
		l.ReserveN(now, l.Burst())
	}
	return l.ReserveN(now, n).DelayFrom(now)
}

// pause waits for d, or until closed is closed.
func pause(d time.Duration, closed <-chan struct{}) {
	if d <= 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-closed:
	}
}
