package clocktest

import (
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/clock"
)

// Manual is a clock that a test moves. It is safe for concurrent use.
type Manual struct {
	mu     sync.Mutex
	now    time.Time
	timers map[*timer]struct{}
}

type timer struct {
	at    time.Time
	fired chan time.Time
}

// At returns a clock that stands at the given time.
func At(now time.Time) *Manual { return &Manual{now: now, timers: make(map[*timer]struct{})} }

// Clock returns c as packages receive it.
func (c *Manual) Clock() clock.Clock { return clock.Clock{Now: c.Now, Timer: c.Timer} }

// Now returns the time.
func (c *Manual) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

// Timer implements clock.Timer.
func (c *Manual) Timer(d time.Duration) (fired <-chan time.Time, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &timer{at: c.now.Add(d), fired: make(chan time.Time, 1)}
	if d <= 0 {
		t.fired <- c.now
		return t.fired, func() {}
	}
	c.timers[t] = struct{}{}
	return t.fired, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.timers, t)
	}
}

// Set moves the clock and fires the timers that are due.
func (c *Manual) Set(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = now
	for t := range c.timers {
		if !t.at.After(now) {
			t.fired <- now
			delete(c.timers, t)
		}
	}
}

// Hang advances the clock without firing timers, like a process that was suspended.
func (c *Manual) Hang(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}
