package syncing

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// survey has peers list the ATXs of the present epoch and the one before, and fetches them (ADR 0070). An identity is
// cancelled if the node overlooks one, so unlike a round it waits for every peer that it has asked.
type survey struct {
	*Syncer
	epochs []epoch
	// open has the peers that were asked, and have neither finished nor left; with true until an attempt has failed.
	open map[peer.ID]bool
	// done has the peers of which the node has all ATXs, and withoutLists those that serve no lists.
	done         sources
	withoutLists map[peer.ID]bool
	// hasUsableList: the node has all or nearly all that some peer lists.
	hasUsableList bool
	// lastProgress is when a peer last finished, or ATXs arrived. Tasks set fetched for that.
	began, lastProgress time.Time
	fetched             atomic.Bool
}

// answer is the result of one attempt at a peer.
type answer struct {
	from peer.ID
	// nearlyDelivered: at most a few of the ATXs were not available.
	whole, nearlyDelivered, gone bool
	err                          error
}

// recordGap records that the node may have missed ATXs. The caller holds the lock.
func (s *Syncer) recordGap() {
	s.surveyed = false
	s.gaps++
}

// followGaps runs a survey after the start and after each interruption, until ctx ends. It begins when the node
// validates gossip, which brings the ATXs that are published after the lists.
func (s *Syncer) followGaps(ctx context.Context) {
	for pause := time.Duration(0); actor.Sleep(ctx, pause) == nil; {
		pause = s.pollPause()
		status := s.Status()
		receivesGossip := status.Listening && status.ATXSynced && !status.ClockDoubted
		due := status.Unlisted && receivesGossip
		if !due || len(s.deps.Peers.Connected()) == 0 {
			continue
		}
		if err := s.runSurvey(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Info("listing the present epoch failed; retrying", telemetry.KeyErr, err)
			pause = s.cfg.Interval
		}
	}
}

var errInterrupted = errors.New("the node has missed gossip meanwhile")

// runSurvey lists the previous and the present epoch, and again if a new epoch has begun meanwhile. The node then
// counts as surveyed, unless it has missed gossip since the survey began.
func (s *Syncer) runSurvey(ctx context.Context) error {
	var gaps int
	s.update(func() { gaps = s.gaps })
	noGapSinceStart := func() (ok bool) {
		s.update(func() { ok = gaps == s.gaps })
		return ok
	}
	v := &survey{Syncer: s, began: time.Now()}
	present := s.presentEpoch()
	// Epoch 0 has no ATXs, so the lists begin with epoch 1 at the earliest.
	if err := v.run(ctx, max(present, 2)-1, present, noGapSinceStart); err != nil {
		return err
	}
	// Repeat only once. With short epochs, another one could begin during each wait for a peer that stalls.
	if next := s.presentEpoch(); next > present {
		if err := v.run(ctx, max(present, 1), next, noGapSinceStart); err != nil {
			return err
		}
	}
	s.update(func() { s.surveyed = gaps == s.gaps })
	s.deps.Log.Info("present epoch listed", "peers", len(v.done), "unfinished", len(v.open),
		telemetry.KeyTook, time.Since(v.began))
	return nil
}

func (s *Syncer) presentEpoch() wire.EpochID { return s.cfg.Network.Epoch(s.current()) }

// run asks peers for the epochs from first to last, until waiting longer is useless. It fails as soon as
// noGapSinceStart reports that the node has missed gossip.
func (v *survey) run(ctx context.Context, first, last wire.EpochID, noGapSinceStart func() bool) error {
	v.epochs = nil
	v.hasUsableList = false
	v.open = make(map[peer.ID]bool)
	v.done = make(sources)
	v.withoutLists = make(map[peer.ID]bool)
	for publish := first; publish <= last; publish++ {
		e, err := v.readEpoch(ctx, publish)
		if err != nil {
			return err
		}
		v.epochs = append(v.epochs, e)
	}
	tasks, ctx := actor.NewGroup(ctx)
	defer tasks.Stop()
	answers := make(chan answer)
	for noGapSinceStart() {
		for _, id := range v.peersToAsk() {
			v.open[id] = true // until an attempt fails
			// The survey ends after some time without progress. A peer that is asked early restarts that time. Later
			// ones do not, or a stream of new peers could keep the survey open for ever.
			if time.Since(v.began) < v.cfg.Network.LayerDuration/4 {
				v.lastProgress = time.Now()
			}
			tasks.Spawn(func() { v.ask(ctx, id, answers) })
		}
		if v.shouldEnd() {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case a := <-answers:
			v.add(a)
		case <-time.After(v.pollPause()):
		}
	}
	return errInterrupted
}

// peersToAsk returns the peers to ask now: as many as a round asks, and another for each that fails or lists too
// little.
func (v *survey) peersToAsk() []peer.ID {
	if v.done.enough() {
		return nil
	}
	room := v.atxWidth() - countTrue(v.open) - countTrue(v.done)
	peers := slices.DeleteFunc(v.deps.Peers.Connected(), func(id peer.ID) bool {
		_, open := v.open[id]
		_, done := v.done[id]
		return open || done || v.withoutLists[id]
	})
	return peers[:min(len(peers), max(room, 0))]
}

// shouldEnd reports whether waiting longer is useless. A peer that stalls looks like an honest one that is busy, so the
// survey ends without it only after a time in which nothing has arrived, and the node itself was not the cause.
func (v *survey) shouldEnd() bool {
	// Overdue objects wait for the node's own validation, so that delay is not the peers' fault.
	overdue, _ := v.deps.Peers.Backlog()
	working := v.fetched.Swap(false) || overdue > 0
	if working || !v.hasUsableList {
		v.lastProgress = time.Now()
	}
	layer := v.cfg.Network.LayerDuration
	idle := time.Since(v.lastProgress)
	switch {
	case !v.hasUsableList:
		return false
	case len(v.open) == 0: // after a start, the first peers to connect must not be the only ones that count
		return countTrue(v.done) >= catchup.Required(catchup.Panel) || time.Since(v.began) >= layer/4
	case countTrue(v.done) >= catchup.Required(len(v.open)+countTrue(v.done)): // a quorum has finished
		return idle >= layer/4
	}
	return idle >= max(2*layer, 3*peer.QueueTime)
}

func (v *survey) add(a answer) {
	delete(v.open, a.from)
	v.hasUsableList = v.hasUsableList || a.nearlyDelivered
	switch {
	case a.err == nil:
		v.done[a.from] = a.whole
		v.lastProgress = time.Now()
	case errors.Is(a.err, peer.ErrUnsupported):
		v.withoutLists[a.from] = true
	case !a.gone:
		v.open[a.from] = false
	}
}

// ask repeats the task of a peer until it succeeds, or the peer is gone.
func (v *survey) ask(ctx context.Context, from peer.ID, answers chan<- answer) {
	connected, cancel := v.deps.Peers.While(ctx, from)
	defer cancel()
	for {
		a := v.attempt(connected, from)
		a.gone = connected.Err() != nil
		select {
		case answers <- a:
		case <-ctx.Done():
		}
		hopeless := a.gone || errors.Is(a.err, peer.ErrUnsupported)
		if a.err == nil || hopeless {
			return
		}
		v.deps.Log.Debug("syncing from a peer failed", telemetry.KeyPeer, from, telemetry.KeyErr, a.err)
		_ = actor.Sleep(connected, withJitter(v.cfg.Interval)) // the next attempt finds that the peer is gone
	}
}

// attempt fetches the ATXs that a peer lists for the epochs of the survey.
func (v *survey) attempt(ctx context.Context, from peer.ID) answer {
	claimed := &claim{from: from, kind: wire.HintATX, fetched: &v.fetched}
	listsAny := false
	listsTooFew := false
	for epochs := v.epochs; len(epochs) > 0 && !claimed.isDubious(); {
		lists, err := v.obtainATXs(ctx, claimed, epochs)
		if err != nil {
			return answer{from: from, err: err}
		}
		for _, list := range lists {
			if !list.empty() {
				listsAny = true
			}
			if len(list.known) > 0 && !list.isWhole() {
				listsTooFew = true
			}
		}
		epochs = epochs[len(lists):]
	}
	return answer{
		from: from, whole: listsAny && !listsTooFew, nearlyDelivered: !claimed.isDubious(), err: claimed.err(),
	}
}
