package harness

import (
	"testing"
	"time"
)

// Waiter waits for conditions. Unlike require.Eventually, it checks them in the caller's goroutine, so a condition may
// fail the test.
type Waiter struct {
	Test     testing.TB
	Interval time.Duration
	Timeout  time.Duration
	// Describe returns the state of the system for the message of a failure. It may be nil.
	Describe func() string
}

// Await fails the test unless a condition comes true before the timeout, and returns how long it has waited. what
// describes the condition, such as "the disk is empty".
func (w Waiter) Await(what string, holds func() bool) time.Duration {
	w.Test.Helper()
	began := time.Now()
	if Within(w.Timeout, w.Interval, holds) {
		return time.Since(began)
	}
	if w.Describe != nil {
		w.Test.Log(w.Describe())
	}
	w.Test.Fatalf("waited %v in vain until %s", w.Timeout, what)
	return 0
}

// Every returns the same Waiter with another interval.
func (w Waiter) Every(interval time.Duration) Waiter {
	w.Interval = interval
	return w
}

// Within reports whether a condition comes true before a timeout. The pauses between its checks grow up to interval,
// so that a quick result is noticed quickly.
func Within(timeout, interval time.Duration, holds func() bool) bool {
	const firstPause = 20 * time.Millisecond
	deadline := time.Now().Add(timeout)
	for pause := min(firstPause, interval); !holds(); pause = min(pause*3/2, interval) {
		if time.Now().After(deadline) {
			return false
		}
		<-time.After(pause)
	}
	return true
}
