package fetching

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// assumedDuration is taken for the duration of a request until one was measured.
	assumedDuration = 50 * time.Millisecond
	// jitter is a difference between the durations of requests that says nothing about the peers.
	jitter = 10 * time.Millisecond
)

// refreshLinks drops the links of peers that have left, and adds a link for each new peer.
func (f *Fetcher) refreshLinks() {
	f.mu.Lock()
	defer f.mu.Unlock()
	connected := make(map[string]bool, len(f.links))
	for _, name := range f.deps.Network.Peers() {
		connected[name] = true
	}
	for _, l := range f.links {
		if !connected[l.name] {
			f.drop(l)
		}
		delete(connected, l.name)
	}
	for name := range connected {
		if id, err := peer.ParseID(name); err == nil {
			l := &link{
				id: id, name: name, memory: &byteQuota{limit: f.memory.limit / memoryShares, all: f.memory},
				disk:  &byteQuota{limit: diskShare, all: f.disk},
				lanes: make(map[string]*lane), queues: make(map[wire.Hint]*queue),
				descending: map[bool]chan struct{}{true: make(chan struct{}, 1), false: make(chan struct{}, 1)},
			}
			l.ctx, l.cancel = context.WithCancel(f.ctx)
			f.links[id] = l
			f.ranking.Connect(id)
		}
	}
}

// drop ends the link to a peer, and its requests. The caller holds the lock.
func (f *Fetcher) drop(l *link) {
	l.cancel()
	if f.links[l.id] == l {
		delete(f.links, l.id)
		f.ranking.Disconnect(l.id)
		if len(f.links) == 0 { // counted here, because a poll for peers could miss a short time without any
			f.gossipGaps.Add(1)
		}
	}
}

// linkTo returns the link to a peer; nil if it is not connected.
func (f *Fetcher) linkTo(id peer.ID) *link {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.links[id]
}

// Connected returns all connected peers, the best first.
func (f *Fetcher) Connected() []peer.ID {
	f.refreshLinks()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ranking.Order()
}

// Ranked returns the connected peers, the best first. The n best are in random order, so that nodes do not all ask
// the same one first. Peers that have just failed to answer are left out, unless there are no others.
func (f *Fetcher) Ranked(n int) []peer.ID {
	f.refreshLinks()
	f.mu.Lock()
	defer f.mu.Unlock()
	all := f.ranking.Order()
	sound := slices.DeleteFunc(slices.Clone(all), func(id peer.ID) bool { return f.links[id].suspect })
	if len(sound) > 0 {
		all = sound
	}
	rand.Shuffle(min(n, len(all)), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// While returns a context that also ends when a peer is banned or found to be disconnected.
func (f *Fetcher) While(ctx context.Context, id peer.ID) (context.Context, context.CancelFunc) {
	return f.linkTo(id).whileConnected(ctx)
}

func (l *link) whileConnected(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if l == nil {
		cancel(errGone)
		return ctx, func() {}
	}
	stop := context.AfterFunc(l.ctx, func() { cancel(errGone) })
	return ctx, func() { stop(); cancel(nil) }
}

// usualDuration returns how long a request takes at the fastest peer. The caller holds the lock.
func (f *Fetcher) usualDuration(protocol string) (took time.Duration) {
	for _, l := range f.links {
		n := l.lanes[protocol]
		if n == nil || n.sampled.IsZero() {
			continue
		}
		if took == 0 || n.took+jitter < took {
			took = n.took + jitter
		}
	}
	return cmp.Or(took, assumedDuration)
}

// nextPeer returns the peer to ask next; nil if there is none. It prefers holders, but for the first request only
// those that are about as fast as the fastest peer. The caller holds the lock.
func (f *Fetcher) nextPeer(s *search) *link {
	// Layers cannot be applied without their blocks and proposals, and the best peers may lack them, so the limit of
	// retries does not hold for these.
	askAllPeers := s.kind == wire.HintBlock || s.kind == wire.HintProposal
	if len(s.asked) > f.cfg.MaxRetriesForRequest && !askAllPeers {
		return nil
	}
	if len(s.asked) == 0 && !s.holdersOnly {
		limit := 2 * f.usualDuration(s.protocol)
		now := time.Now()
		id, ok := f.ranking.Target(s.holders, func(id peer.ID) bool {
			return !f.links[id].isGoneOrSlow(s.protocol, limit, now)
		}, rand.Uint64())
		if ok {
			return f.links[id]
		}
	}
	id, _ := f.ranking.Target(s.holders, func(id peer.ID) bool {
		return s.mayAsk(f.links[id])
	}, rand.Uint64())
	return f.links[id]
}

// isGoneOrSlow reports whether the peer is gone, or would take longer than limit for a request.
func (l *link) isGoneOrSlow(protocol string, limit time.Duration, now time.Time) bool {
	return l == nil || l.suspect || l.lane(protocol).isSlowerThan(limit, now)
}

// mayAsk reports whether a peer, whose link may be nil, can be asked next. The caller holds the lock.
func (s *search) mayAsk(l *link) bool {
	switch {
	case l == nil || slices.Contains(s.asked, l.id):
		return false
	case slices.Contains(s.holders, l.id):
		return true
	case s.holdersOnly:
		return false
	}
	// A peer that seems too slow is only worth the wait while no other peer has replied.
	return !l.suspect || !s.deniedByPeer
}
