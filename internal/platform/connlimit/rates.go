package connlimit

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/cache"
)

// maxRates is the maximum number of addresses in a Rates.
const maxRates = 1 << 16

// Rates limits the rate of requests for each address, over all its connections. It is safe for
// concurrent use.
type Rates struct {
	perSecond rate.Limit
	burst     int

	mu      sync.Mutex
	buckets cache.LRU[netip.Prefix, *rate.Limiter]
}

// NewRates returns limits of perSecond requests for each address, with bursts of up to burst. With
// perSecond 0 there is no limit.
func NewRates(perSecond, burst int) *Rates {
	return &Rates{
		perSecond: rate.Limit(perSecond), burst: burst, buckets: cache.New[netip.Prefix, *rate.Limiter](maxRates),
	}
}

// Allow reports whether a request of an address is within its limit, and counts it. All addresses
// of a /64 of IPv6 share one limit.
func (r *Rates) Allow(from net.Addr) bool { return r.perSecond <= 0 || r.bucket(from).Allow() }

// Wait counts n for an address, and returns when that is within its limit, or when ctx ends.
func (r *Rates) Wait(ctx context.Context, from net.Addr, n int) error {
	if r.perSecond <= 0 {
		return nil
	}
	pause(r.charge(from, n), ctx.Done())
	return ctx.Err()
}

// charge counts n for an address, also above its limit, and returns how long to delay it.
func (r *Rates) charge(from net.Addr, n int) time.Duration {
	return spend(r.bucket(from), time.Now(), n)
}

func (r *Rates) bucket(from net.Addr) *rate.Limiter {
	r.mu.Lock()
	defer r.mu.Unlock()
	b, ok := r.buckets.Get(AddressOf(from))
	if !ok {
		b = rate.NewLimiter(r.perSecond, r.burst)
		r.buckets.Add(AddressOf(from), b)
	}
	return b
}
