package clocktest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Advance moves the clock in one jump, as if all processes had been frozen meanwhile. It returns when each loop that
// was due has run once.
func (c *Manual) Advance(d time.Duration) { c.moveAndWait(c.Now().Add(d)) }

// Elapse moves the clock from timer to timer, and waits at each for the round of its loop. So the holders that run
// renew their leases in time, however slow the machine is, and only the leases of others expire.
func (c *Manual) Elapse(d time.Duration) {
	end := c.Now().Add(d)
	for c.Now().Before(end) {
		c.moveAndWait(c.nextTimer(end))
	}
}

// ElapseUntil lets time elapse in steps until a condition holds. The test fails after a real minute.
func (c *Manual) ElapseUntil(t testing.TB, step time.Duration, condition func() bool) {
	t.Helper()
	require.Eventually(t, func() bool {
		if condition() {
			return true
		}
		c.Elapse(step)
		return false
	}, time.Minute, 10*time.Millisecond)
}

func (c *Manual) moveAndWait(to time.Time) {
	for _, fired := range c.move(to) {
		<-fired.stopped
	}
}

// nextTimer returns when the next timer is due, or limit if that is earlier.
func (c *Manual) nextTimer(limit time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := limit
	for t := range c.timers {
		if t.at.Before(next) {
			next = t.at
		}
	}
	return next
}
