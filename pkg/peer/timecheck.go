package peer

import (
	"slices"
	"time"
)

// TimeParams are the parameters of the time check (spec 08 §11.2).
type TimeParams struct {
	Interval        time.Duration `mapstructure:"round-interval"`       // after a round with enough responses
	RetryInterval   time.Duration `mapstructure:"round-retry-interval"` // after one without
	RoundTimeout    time.Duration `mapstructure:"round-timeout"`
	MaxOffset       time.Duration `mapstructure:"max-clock-offset"`
	MaxOffsetErrors int           `mapstructure:"max-offset-errors"`  // consecutive errors after which the node stops
	Required        int           `mapstructure:"required-responses"` // minimum number of responses in a round
}

// TimeRound collects the responses of one round. Times are in nanoseconds since 1970.
type TimeRound struct {
	ID uint64
	// Silent is the number of peers that have the protocol, but did not respond.
	Silent  int
	started int64
	offsets []int64
}

// NewTimeRound starts a round. started is the time directly before the requests are sent.
func NewTimeRound(id uint64, started time.Time) *TimeRound {
	return &TimeRound{ID: id, started: started.UnixNano()}
}

// Add adds a peer's response and ignores one of another round.
func (r *TimeRound) Add(id, timestamp uint64, received time.Time) {
	if id != r.ID {
		return
	}
	trip := received.UnixNano() - r.started
	r.offsets = append(r.offsets, int64(timestamp)-r.started-trip/2)
}

// Ready reports whether there are enough responses.
func (r *TimeRound) Ready(required int) bool { return len(r.offsets) >= required }

// Offset returns the median of the peers' clock offsets, positive if they are ahead; 0
// without responses.
func (r *TimeRound) Offset() time.Duration {
	sorted := slices.Sorted(slices.Values(r.offsets))
	n := len(sorted)
	switch {
	case n == 0:
		return 0
	case n%2 == 1:
		return time.Duration(sorted[n/2])
	}
	return time.Duration((sorted[n/2-1] + sorted[n/2]) / 2)
}

// ClockState is what peers say about the local clock. The zero value describes a node which compares no clocks.
type ClockState struct {
	// Doubted: peers contradict the clock, or have not confirmed it since the start or since it jumped.
	Doubted bool
	// Alone: it is doubted only because the node has found no peer to ask.
	Alone bool
	// Offset is by how much the peers are ahead, if they contradict it.
	Offset time.Duration
	// Tolerance is the largest offset that is no contradiction.
	Tolerance time.Duration
}

// TimeCheck evaluates the rounds since the start, or since a jump of the clock (docs/design/signing.md).
type TimeCheck struct {
	Params    TimeParams
	confirmed bool
	offset    time.Duration
	// failures counts the contradictions in a row, but only one in each interval, which ends at countAt.
	failures int
	countAt  int64
}

// State returns the result of the last round that had one.
func (c *TimeCheck) State() ClockState {
	return ClockState{Doubted: !c.confirmed, Offset: c.offset, Tolerance: c.Params.MaxOffset}
}

// Check evaluates a round and returns the time until the next one. Half of the responses confirm the clock, and so do
// peers of which none has the protocol. It takes more than half of all that have it to contradict. stop is true if
// enough peers have done so for too long; the node must then stop.
func (c *TimeCheck) Check(r *TimeRound) (next time.Duration, stop bool) {
	wrong := slices.DeleteFunc(slices.Sorted(slices.Values(r.offsets)), func(offset int64) bool {
		return time.Duration(offset).Abs() <= c.Params.MaxOffset
	})
	switch responses, against := len(r.offsets), len(wrong); {
	case 2*against > responses+r.Silent:
		c.confirmed = false
		c.offset = time.Duration(wrong[against/2]) // a mean could be zero
		if r.Ready(c.Params.Required) && r.started >= c.countAt {
			c.failures++
			c.countAt = r.started + int64(c.Params.Interval)
			stop = c.failures >= c.Params.MaxOffsetErrors
		}
	case responses == 0:
		c.confirmed = c.confirmed || r.Silent == 0 && c.offset == 0
	case 2*against <= responses:
		*c = TimeCheck{Params: c.Params, confirmed: true}
		if r.Ready(c.Params.Required) {
			return c.Params.Interval, false
		}
	}
	return c.Params.RetryInterval, stop
}
