package peertest

import (
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
)

// limiter admits requests of one protocol as go-spacemesh does. It is not safe for concurrent use.
type limiter struct {
	rate     peer.Rate
	admitted int
	// free is the time at which the bucket is full: now plus the time for the consumed
	// tokens.
	free time.Time
}

// newLimiter returns a limiter with a full bucket.
func newLimiter(rate peer.Rate) *limiter { return &limiter{rate: rate} }

// Admit admits a request and returns how long it must wait for its token. ok is false
// if the queue is full; the caller must then close the stream.
func (l *limiter) Admit(now time.Time) (wait time.Duration, ok bool) {
	if l.admitted >= l.rate.Queue {
		return 0, false
	}
	l.admitted++
	each := l.rate.Interval / time.Duration(l.rate.Requests)
	if l.free.Before(now) {
		l.free = now
	}
	l.free = l.free.Add(each)
	return max(0, l.free.Sub(now)-l.rate.Interval), true
}

// Finish releases the place of an admitted request in the queue.
func (l *limiter) Finish() { l.admitted-- }
