package syncing

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// graceShare is the inverse of the part of its time by which a round is prolonged for the peers after the
	// required ones. It bounds what a slow peer costs.
	graceShare = 8
	// maxGrace limits that for long rounds.
	maxGrace = 5 * time.Second
	// spareDelay is the time after which one more peer is asked, in case that two are slow.
	spareDelay = time.Minute
)

// task has one peer list something, and fetches what the node lacks of it. listed is false if the list, or its last
// part, is empty.
type task func(ctx context.Context, from peer.ID) (listed bool, err error)

// round is one task for several peers.
type round struct {
	// peers are asked in order: width of them at once, and one more for each that fails.
	peers []peer.ID
	width int
	turns *turns
	task  task
}

// newRound returns a round with the best peers.
func (s *Syncer) newRound(width int, t *turns, do task) round {
	peers := s.deps.Peers.Ranked(width)
	return round{peers: peers[:min(len(peers), 3*width)], width: width, turns: t, task: do}
}

// turns lets each peer have one task of a kind at a time. The zero value has none.
type turns struct {
	mu    sync.Mutex
	taken map[peer.ID]chan struct{} // closed when the task ends
	// listedBefore has the peers that have listed something of this kind.
	listedBefore map[peer.ID]bool
}

// maxRemembered limits the remembered peers.
const maxRemembered = 1024

// recordListed records that a peer has listed something, if it has.
func (t *turns) recordListed(id peer.ID, listed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.listedBefore == nil || len(t.listedBefore) == maxRemembered {
		t.listedBefore = make(map[peer.ID]bool)
	}
	t.listedBefore[id] = t.listedBefore[id] || listed
}

func (t *turns) hasListedBefore(id peer.ID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.listedBefore[id]
}

// tryAcquire takes a peer's turn and returns nil, or returns a channel that is closed when it may be free.
func (t *turns) tryAcquire(id peer.ID) <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	if busy, ok := t.taken[id]; ok {
		return busy
	}
	if t.taken == nil {
		t.taken = make(map[peer.ID]chan struct{})
	}
	t.taken[id] = make(chan struct{})
	return nil
}

func (t *turns) release(id peer.ID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.taken[id])
	delete(t.taken, id)
}

// report is the end of a task.
type report struct {
	from   peer.ID
	listed bool
	err    error
}

// result classifies a report for the quorum. listedBefore is set if the peer has listed something before, so that an
// empty list means that its data ends here.
func (r report) result(listedBefore bool) catchup.Result {
	switch {
	case errors.Is(r.err, errUnavailable):
		return catchup.Unavailable
	case errors.As(r.err, new(*fetch.PeerError)):
		return catchup.Declined
	case r.err != nil:
		return catchup.Unanswered
	case r.listed:
		return catchup.Complete
	case listedBefore:
		return catchup.Ended
	}
	return catchup.Empty
}

// openRound is a round in progress.
type openRound struct {
	round
	reports chan report
	over    chan struct{}
	// pending has the peers that have not reported, with false for those that were busy with an earlier round.
	pending  map[peer.ID]bool
	quorum   catchup.Quorum
	failures []error
}

// runRound runs a round until enough peers have finished their tasks. The others go on until ctx ends, which therefore
// must be the context of Run.
func (s *Syncer) runRound(ctx context.Context, r round) error {
	if len(r.peers) == 0 {
		return errNoPeers
	}
	open := &openRound{
		round: r, reports: make(chan report, len(r.peers)), over: make(chan struct{}), pending: make(map[peer.ID]bool),
	}
	defer close(open.over)
	for range r.width {
		s.askNextPeer(ctx, open)
	}
	start := time.Now()
	if err := s.awaitQuorum(ctx, open); err != nil {
		return err
	}
	if !open.quorum.Holds() {
		return errors.Join(open.failures...)
	}
	return open.awaitStragglers(ctx, min(time.Since(start)/graceShare, maxGrace))
}

// awaitQuorum collects reports until enough peers have finished, or none is pending. It asks one more peer for each
// that fails, and one after spareDelay. It only fails if ctx ends.
func (s *Syncer) awaitQuorum(ctx context.Context, open *openRound) error {
	askSpare := time.After(spareDelay)
	var deadline <-chan time.Time
	if s.isNearlyCaughtUp() { // the node must keep up with the layers, whatever its peers do
		deadline = time.After(s.cfg.Network.LayerDuration / 4)
	}
	late := false
	for len(open.pending) > 0 && !open.quorum.Reached(len(open.pending)) {
		// After the deadline, a usable result is enough, although pending peers could still improve it.
		if late && open.quorum.Holds() {
			break
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-askSpare:
			s.askNextPeer(ctx, open)
		case <-deadline:
			late = true
		case r := <-open.reports:
			open.add(r)
			if r.err != nil {
				s.askNextPeer(ctx, open)
			}
		}
	}
	return nil
}

// awaitStragglers gives the peers that have not reported yet some more time. It only fails if ctx ends.
func (g *openRound) awaitStragglers(ctx context.Context, timeout time.Duration) error {
	grace := time.After(timeout)
	for g.hasAwaitedPeer() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-grace:
			return nil
		case r := <-g.reports:
			g.add(r)
		}
	}
	return nil
}

// isNearlyCaughtUp reports whether the node has only the last layers left to complete.
func (s *Syncer) isNearlyCaughtUp() bool {
	current := s.current()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.ATXSynced() && s.lastComplete+wire.LayerID(s.cfg.Threshold) >= current
}

func (g *openRound) add(r report) {
	delete(g.pending, r.from)
	if !errors.Is(r.err, peer.ErrUnsupported) { // a peer that does not serve the protocol does not count
		g.quorum.Add(r.result(g.turns.hasListedBefore(r.from)))
	}
	if r.err != nil {
		g.failures = append(g.failures, fmt.Errorf("peer %s: %w", r.from, r.err))
	}
}

// askNextPeer starts the task of the next peer when it is its turn, unless the round is over by then.
func (s *Syncer) askNextPeer(ctx context.Context, open *openRound) {
	if len(open.peers) == 0 {
		return
	}
	id := open.peers[0]
	busy := open.turns.tryAcquire(id)
	open.peers = open.peers[1:]
	// A peer that is still busy with an earlier round gets no extra time once the quorum is reached.
	open.pending[id] = busy == nil
	s.tasks.Spawn(func() {
		for ; busy != nil; busy = open.turns.tryAcquire(id) {
			select {
			case <-busy:
			case <-open.over:
				return
			}
		}
		r := s.perform(ctx, id, open.task)
		open.turns.release(id)
		open.reports <- r
	})
}

// perform runs a task until it ends or its peer is gone.
func (s *Syncer) perform(ctx context.Context, from peer.ID, do task) report {
	ctx, cancel := s.deps.Peers.While(ctx, from)
	defer cancel()
	listed, err := do(ctx, from)
	if err != nil {
		s.deps.Log.Debug("syncing from a peer failed", telemetry.KeyPeer, from, telemetry.KeyErr, err)
	}
	return report{from, listed, err}
}

// hasAwaitedPeer reports whether a pending peer is worth waiting for.
func (g *openRound) hasAwaitedPeer() bool {
	for _, awaited := range g.pending {
		if awaited {
			return true
		}
	}
	return false
}
