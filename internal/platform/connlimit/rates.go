package connlimit

import (
	"net"
	"net/netip"
	"sync"
	"time"
)

// maxRates is the maximum number of addresses in a Rates. Above that it deletes those with full
// buckets, or else all.
const maxRates = 1 << 16

// Rates limits the rate of requests for each address, over all its connections. It is safe for
// concurrent use.
type Rates struct {
	perSecond, burst float64

	mu      sync.Mutex
	buckets map[netip.Prefix]*bucket
}

// NewRates returns limits of perSecond requests for each address, with bursts of up to burst. With
// perSecond 0 there is no limit.
func NewRates(perSecond, burst int) *Rates {
	return &Rates{perSecond: float64(perSecond), burst: float64(burst), buckets: make(map[netip.Prefix]*bucket)}
}

// Allow reports whether a request of an address is within its limit, and counts it. All addresses
// of a /64 of IPv6 share one limit.
func (r *Rates) Allow(from net.Addr) bool {
	if r.perSecond <= 0 {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.bucket(from)
	if b.tokens < 1 {
		return false
	}
	b.tokens--
	return true
}

// charge counts n for an address, also above its limit, and returns how long to delay it.
func (r *Rates) charge(from net.Addr, n float64) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.bucket(from)
	b.tokens -= n
	return b.debt(0)
}

func (r *Rates) bucket(from net.Addr) *bucket {
	address, now := AddressOf(from), time.Now()
	b := r.buckets[address]
	if b == nil {
		r.prune(now)
		fresh := newBucket(r.perSecond, r.burst)
		b = &fresh
		r.buckets[address] = b
	}
	b.refill(now, 0)
	return b
}

func (r *Rates) prune(now time.Time) {
	if len(r.buckets) < maxRates {
		return
	}
	for address, b := range r.buckets {
		if b.refill(now, 0); b.tokens >= r.burst {
			delete(r.buckets, address)
		}
	}
	if len(r.buckets) >= maxRates {
		clear(r.buckets)
	}
}
