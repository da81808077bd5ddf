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
		rate.Queue = 10
		rate.Requests = 1
	case "ml/1":
		rate.Queue = 100
		rate.Requests = 10
	case "ld/1", "mh/1", "hare4/full_exchange":
		rate.Queue = 1000
	case "hs/1":
		rate.Queue = 2000
		rate.Requests = 200
	case "lp/2":
		rate.Requests = 1000
	}
	return rate
}
