package connlimit

import "time"

// Connections per second that a server can set up without delaying other work: gRPC needs 0.2 ms
// of CPU time for one.
const acceptedPerSecond, acceptedBurst = 1000, 4096

// bucket is a token bucket.
type bucket struct {
	tokens, most, perSecond float64
	last                    time.Time
}

func newBucket(perSecond, burst float64) bucket {
	return bucket{tokens: burst, most: burst, perSecond: perSecond, last: time.Now()}
}

// refill adds the tokens since the last call, and more.
func (b *bucket) refill(now time.Time, more float64) {
	b.tokens = min(b.tokens+now.Sub(b.last).Seconds()*b.perSecond+more, b.most)
	b.last = now
}

// debt returns the time until the bucket has at least the given tokens.
func (b *bucket) debt(tokens float64) time.Duration {
	return time.Duration(max(0, tokens-b.tokens) / b.perSecond * float64(time.Second))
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
