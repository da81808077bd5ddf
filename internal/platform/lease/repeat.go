package lease

import (
	"context"
	"time"
)

// ShortInterval is the interval of checks that must follow the leases closely, and cost nothing while all is well.
func (p Process) ShortInterval() time.Duration { return min(p.TTL(), DefaultTTL) / 5 }

// Repeat calls step at once and after each interval, until ctx ends.
//
// A process with an ExclusiveID may have a long interval, because no standby waits for it. That must not delay its
// recovery. So after a failure, a suspension or a jump of the clock, it calls step after each ShortInterval until that
// has succeeded twice in a row. The first time may have preceded the renewal of the leases.
func (p Process) Repeat(ctx context.Context, interval time.Duration, step func() error) {
	short := p.ShortInterval()
	if p.ExclusiveID == "" || interval <= short {
		for range p.LeaseTimer().Every(ctx, interval) {
			_ = step() // step reports its errors
		}
		return
	}
	var last instant
	successes := 0
	for range p.LeaseTimer().Every(ctx, short) {
		now := p.now()
		elapsed := now.since(last)
		if isLate := elapsed > interval+short; isLate {
			successes = 0
		}
		if successes >= 2 && elapsed < interval-short/2 {
			continue
		}
		last = now
		successes++
		if step() != nil {
			successes = 0
		}
	}
}
