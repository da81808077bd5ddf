package peer

import "time"

// Rate limits the requests of a protocol's server (spec 08 §5.4).
type Rate struct {
	Queue    int // requests waiting or running
	Requests int // per interval, and the size of a burst
	Interval time.Duration
}

// QueueTime is how long a request waits in a full queue, which is the same for all rates of ServerRate that
// go-spacemesh names. The server reads a request only after that.
const QueueTime = 10 * time.Second

// ServerRate returns the default rate of a protocol.
func ServerRate(protocol string) Rate {
	rate := Rate{Queue: 10_000, Requests: 100, Interval: time.Second}
	switch protocol {
	case "ax/1", "as/1":
		rate.Queue, rate.Requests = 10, 1
	case "ml/1":
		rate.Queue, rate.Requests = 100, 10
	case "ld/1", "mh/1", "hare4/full_exchange":
		rate.Queue = 1000
	case "hs/1":
		rate.Queue, rate.Requests = 2000, 200
	case "lp/2":
		rate.Requests = 1000
	}
	return rate
}

// Limiter admits requests of one protocol. It is not safe for concurrent use.
type Limiter struct {
	rate     Rate
	admitted int
	// free is the time at which the bucket is full: now plus the time for the consumed
	// tokens.
	free time.Time
}

// NewLimiter returns a limiter with a full bucket.
func NewLimiter(rate Rate) *Limiter { return &Limiter{rate: rate} }

// Admit admits a request and returns how long it must wait for its token. ok is false
// if the queue is full; the caller must then close the stream.
func (l *Limiter) Admit(now time.Time) (wait time.Duration, ok bool) {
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
func (l *Limiter) Finish() { l.admitted-- }
