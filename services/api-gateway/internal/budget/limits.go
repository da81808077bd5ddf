package budget

import (
	"errors"
	"runtime"
)

// Limits of all calls together.
type Limits struct {
	// Cores is how many calls may compute at a time; 0 is no limit.
	Cores int
	// Requests is the most bytes of requests in progress, and Answers of responses that
	// clients have not read.
	Requests, Answers int64
	// Streams is the most streams, and IDs the most ids that they watch.
	Streams, IDs int64
}

// DefaultLimits leave half of the cores to other services, and limit memory to some 150
// MB.
func DefaultLimits() Limits {
	return Limits{
		Cores: max(1, runtime.GOMAXPROCS(0)/2), Requests: 16 << 20, Answers: 64 << 20, Streams: 2048, IDs: 500_000,
	}
}

// Validate requires positive limits.
func (l Limits) Validate() error {
	if l.Cores < 0 || l.Requests <= 0 || l.Answers <= 0 || l.Streams <= 0 || l.IDs <= 0 {
		return errors.New("limits of calls must be positive")
	}
	return nil
}
