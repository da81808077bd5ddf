package p2p

import (
	"context"
	"sync"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"
)

// shares divides a limit among peers. A peer gets more only while it holds less than is free: one peer
// holds at most half, two a third each. A peer that holds nothing is never refused, whatever others hold.
// It is not safe for concurrent use.
type shares struct {
	free int64
	held map[libpeer.ID]int64
}

func newShares(limit int64) *shares { return &shares{free: limit, held: make(map[libpeer.ID]int64)} }

// exhausted reports whether a peer holds its share.
func (s *shares) exhausted(p libpeer.ID) bool { return s.held[p] > 0 && s.held[p] >= s.free }

// add counts what a peer acquires, or releases if n is negative.
func (s *shares) add(p libpeer.ID, n int64) {
	s.free -= n
	s.held[p] += n
	if s.held[p] == 0 {
		delete(s.held, p)
	}
}

// slots is a semaphore for each peer.
type slots struct {
	each  int
	mu    sync.Mutex
	peers map[libpeer.ID]*peerSlots
}

type peerSlots struct {
	used    chan struct{}
	callers int // that wait for a slot or hold one
}

func newSlots(each int) *slots { return &slots{each: each, peers: make(map[libpeer.ID]*peerSlots)} }

// do calls f in one of the peer's slots, unless ctx ends before one is free.
func (s *slots) do(ctx context.Context, p libpeer.ID, f func() error) error {
	used := s.addCallers(p, 1)
	defer s.addCallers(p, -1)
	select {
	case used <- struct{}{}:
		defer func() { <-used }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// addCallers changes the number of a peer's callers by n, and returns its semaphore. A peer without callers is
// forgotten.
func (s *slots) addCallers(p libpeer.ID, n int) chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := s.peers[p]
	if own == nil {
		own = &peerSlots{used: make(chan struct{}, s.each)}
		s.peers[p] = own
	}
	own.callers += n
	if own.callers == 0 {
		delete(s.peers, p)
	}
	return own.used
}

// fairRate divides a rate equally among the peers that wait for it. Each has only one reservation at a
// time, so that they alternate, however much one of them requests.
type fairRate struct {
	limiter   *rate.Limiter
	reserving *slots
}

func newFairRate(perSecond rate.Limit, burst int) *fairRate {
	return &fairRate{rate.NewLimiter(perSecond, burst), newSlots(1)}
}

// wait returns when a peer may use n units, which is at most the burst.
func (r *fairRate) wait(ctx context.Context, p libpeer.ID, n int) error {
	return r.reserving.do(ctx, p, func() error { return r.limiter.WaitN(ctx, n) })
}
