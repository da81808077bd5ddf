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
	// boot is the time at which the clock was created.
	boot   time.Time
	onMove func(now time.Time)
}

type timer struct {
	at    time.Time
	fired chan time.Time
	// stopped is closed when the timer's owner has stopped it.
	stopped chan struct{}
}

// At returns a clock that stands at the given time.
func At(now time.Time) *Manual {
	return &Manual{now: now, boot: now, timers: make(map[*timer]struct{}), onMove: func(time.Time) {}}
}

// OnMove has another clock follow this one. Nothing can read this clock while follow runs, so the two never differ.
func (c *Manual) OnMove(follow func(now time.Time)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.onMove = follow
}

// Clock returns c as packages receive it.
func (c *Manual) Clock() clock.Clock { return clock.Clock{Now: c.Now, Timer: c.Timer} }

// Now returns the time.
func (c *Manual) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

// Read implements lease.Clock.
func (c *Manual) Read() (boot time.Duration, wall time.Time) {
	now := c.Now()
	return now.Sub(c.boot), now
}

// Timer implements clock.Timer.
func (c *Manual) Timer(d time.Duration) (fired <-chan time.Time, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &timer{at: c.now.Add(d), fired: make(chan time.Time, 1), stopped: make(chan struct{})}
	if d <= 0 {
		t.fired <- c.now
		return t.fired, func() {}
	}
	c.timers[t] = struct{}{}
	return t.fired, sync.OnceFunc(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.timers, t)
		close(t.stopped)
	})
}

// Set moves the clock and fires the timers that are due.
func (c *Manual) Set(now time.Time) { c.move(now) }

func (c *Manual) move(now time.Time) (fired []*timer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = now
	c.onMove(now)
	for t := range c.timers {
		if !t.at.After(now) {
			t.fired <- now
			delete(c.timers, t)
			fired = append(fired, t)
		}
	}
	return fired
}

// Hang advances the clock without firing timers, like a process that was suspended.
func (c *Manual) Hang(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
	c.onMove(c.now)
}
