package fetching

import (
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxOpen is the number of peers for which a search waits at a time. One of two is honest.
	maxOpen = 2
	// overdueFactor is the multiple of the usual duration of a request after which a second peer is asked.
	overdueFactor = 4
	// maxRounds is how often peers are asked whose requests fail.
	maxRounds = 5
	// maxHolders is the number of holders that a search remembers.
	maxHolders = 32
)

var errAbsent = errors.New("peer does not have the object")

// key names an object. The same hash under another hint is another object: a peer that is asked for it sends
// something that the owner of the first would reject.
type key struct {
	kind wire.Hint
	hash wire.Hash32
	// forProposal is contract.FetchedObject.ForProposal.
	forProposal bool
}

// delivery is a peer's copy of an object, or why there is none. Its bytes count against the peer's memory.
type delivery struct {
	from *link
	// data has the copy, unless it is a large active set.
	data []byte
	file *setFile
	err  error
	// dependencyOutcome is the worst outcome of those that the copy has lacked.
	dependencyOutcome contract.FetchOutcome
	lacked            lackHistory
}

func (d *delivery) release() {
	d.from.memory.release(int64(len(d.data)))
	if d.file != nil {
		d.from.disk.release(d.file.Size())
		d.file.Close()
	}
}

func (d *delivery) checksum(seed maphash.Seed) uint64 {
	if d.file != nil {
		return d.file.checksum.Sum64()
	}
	return maphash.Bytes(seed, d.data)
}

// search asks peers for one object. Only its goroutine uses it, except for the last fields.
type search struct {
	key
	protocol string
	// open is the number of deliveries that will arrive, and overdueAfter the time after which one is overdue.
	open         int
	overdueAfter time.Duration
	deliveries   chan delivery
	asked        []peer.ID
	failed       []*link // in this round
	rounds       int
	crowded      bool // a request of this round failed with errCrowded
	holdersOnly  bool // only holders are still asked
	holderFailed bool // the requests to a holder have failed in all rounds
	deniedByPeer bool // a peer has said that it does not have the object

	// The lock of the Fetcher guards the fields below.
	holders []peer.ID // have claimed to have the object
	ended   bool
	// isLargeSet is set when a large active set has begun to arrive. Before onTimeUntil, a transfer of it is on time.
	isLargeSet  bool
	onTimeUntil time.Time
	// unwanted is set while no caller waits for the object. Its transfers continue, but no further one begins.
	unwanted bool
}

func newSearch(k key) *search {
	s := &search{key: k, protocol: fetch.ByHash, deliveries: make(chan delivery, maxOpen)}
	if k.kind == wire.HintActiveSet {
		s.protocol = fetch.ActiveSet
	}
	return s
}

// addHolders adds holders. The caller holds the lock.
func (s *search) addHolders(holders []peer.ID) {
	for _, id := range holders {
		if len(s.holders) < maxHolders && !slices.Contains(s.holders, id) {
			s.holders = append(s.holders, id)
		}
	}
}

func (f *Fetcher) isHolder(l *link, s *search) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Contains(s.holders, l.id)
}

// askNext asks one more peer. It returns false if none is left.
func (f *Fetcher) askNext(s *search) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	l := f.nextPeer(s)
	if l == nil || f.ctx.Err() != nil {
		return false
	}
	transferOnTime := time.Now().Before(s.onTimeUntil)
	if s.unwanted || transferOnTime {
		return false
	}
	s.open++
	s.asked = append(s.asked, l.id)
	s.overdueAfter = overdueFactor * f.usualDuration(s.protocol)
	f.enqueue(l, s)
	return true
}

// nextCopy returns the next copy of the object. It asks another peer whenever one fails or is overdue. ok is false if
// no further peer has one.
func (f *Fetcher) nextCopy(ctx context.Context, s *search) (d delivery, ok bool) {
	f.mu.Lock()
	s.onTimeUntil = time.Time{} // an earlier copy was not valid
	f.mu.Unlock()
	for f.keepAsking(ctx, s) {
		var late <-chan time.Time
		if s.open < maxOpen {
			late = time.After(s.overdueAfter)
		}
		select {
		case <-ctx.Done():
			return delivery{}, false
		case <-late:
			if !f.askNext(s) {
				s.overdueAfter = retryDelay // a peer may connect
			}
		case d := <-s.deliveries:
			s.open--
			if d.err == nil {
				return d, true
			}
			s.recordFailure(d)
			f.askNext(s) // replace the failed peer at once: any other open request is already overdue
		}
	}
	return delivery{}, false
}

// keepAsking makes sure that a delivery is on its way. It returns false if no peer is left to ask.
func (f *Fetcher) keepAsking(ctx context.Context, s *search) bool {
	if s.open > 0 {
		return true
	}
	return f.askNext(s) || f.nextRound(ctx, s)
}

// recordFailure notes why a peer sent no copy.
func (s *search) recordFailure(d delivery) {
	switch {
	case errors.Is(d.err, errAbsent):
		s.deniedByPeer = true
	case errors.Is(d.err, errSuperseded): // it is asked again if the other transfer falls behind
		s.asked = slices.DeleteFunc(s.asked, func(id peer.ID) bool { return id == d.from.id })
	case errors.Is(d.err, errCrowded):
		s.failed = append(s.failed, d.from)
		s.crowded = true
	case !neverFits(d.err):
		s.failed = append(s.failed, d.from)
	}
}

// nextRound asks the peers again whose requests failed, after a pause. It returns false if none is left.
func (f *Fetcher) nextRound(ctx context.Context, s *search) bool {
	// A peer that has left may come back, but that is only worth the wait while no other peer has replied.
	failed := slices.DeleteFunc(s.failed, func(l *link) bool { return l.ctx.Err() != nil && s.deniedByPeer })
	if !s.crowded { // a round that failed because our own memory was full does not count
		s.rounds++
	}
	s.failed = nil
	s.crowded = false
	if s.rounds == maxRounds {
		f.blameHolders(s, failed)
		return false
	}
	if len(failed) == 0 || actor.Sleep(ctx, retryDelay) != nil {
		return false
	}
	s.asked = slices.DeleteFunc(s.asked, func(id peer.ID) bool {
		return slices.ContainsFunc(failed, func(l *link) bool { return l.id == id })
	})
	f.refreshLinks()
	return f.askNext(s)
}

// blameHolders handles the holders among the peers that have failed in the last round. They have withheld the object if
// another peer's reply shows that the node's own connection works.
func (f *Fetcher) blameHolders(s *search, failed []*link) {
	for _, l := range failed {
		if !f.isHolder(l, s) {
			continue
		}
		s.holderFailed = true
		if s.deniedByPeer {
			f.reportWithheld(l, s.key)
		}
	}
}

// deliver passes a delivery to a search, unless that has ended.
func (f *Fetcher) deliver(s *search, d delivery) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.ended {
		d.release()
		return
	}
	s.deliveries <- d // it has room for all that are open
}

// endSearch drops the deliveries that a search has not taken, and those to come.
func (f *Fetcher) endSearch(s *search) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s.ended = true
	for len(s.deliveries) > 0 {
		d := <-s.deliveries
		d.release()
	}
}
