package actor

import (
	"context"
	"math/rand/v2"
	"time"
)

// Backoff configures the pause after a failure: Initial, doubled with each consecutive failure up to Max.
type Backoff struct {
	Initial, Max time.Duration
	// ResetAfter is for a Supervisor: after a run of this length, the next pause is Initial again.
	ResetAfter time.Duration
}

// Pause returns the pause after the nth consecutive failure, n from 1. Up to half of it is randomly left out, so that
// many actors that failed together do not retry together.
func (b Backoff) Pause(n int) time.Duration { return b.pause(n, rand.Float64()) }

// Longest is Pause without the random part, for a caller that is alone or whose pauses are specified.
func (b Backoff) Longest(n int) time.Duration { return b.pause(n, 1) }

// Sleep sleeps for the pause after the nth consecutive failure.
func (b Backoff) Sleep(ctx context.Context, n int) error { return Sleep(ctx, b.Pause(n)) }

func (b Backoff) pause(n int, random float64) time.Duration {
	d := b.Initial
	for range n - 1 {
		if d >= b.Max/2 {
			d = b.Max
			break
		}
		d *= 2
	}
	return d/2 + time.Duration(random*float64(d)/2)
}
