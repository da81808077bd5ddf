package syncing

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// survey has peers list the ATXs of the present epoch and the one before, and fetches them (ADR 0070). An identity is
// cancelled if the node overlooks one, so unlike a round it waits for every peer that it has asked.
type survey struct {
	*Syncer
	// onlyWitnesses is set if other peers have listed the ATXs already, so that only a witness adds anything.
	onlyWitnesses bool
	// expectsWitness is set if, in addition, the node has received the ballots of the network from somewhere.
	expectsWitness bool
	// isRelisting is set for the survey of an older epoch, which a peer may never have had.
	isRelisting bool
	// gapsBefore is the number of gaps when the survey began.
	gapsBefore int
	epochs     *surveyedEpochs
	// open has the peers that were asked, and have neither finished nor left; with true until an attempt has failed.
	open map[peer.ID]bool
	// done has the peers of which the node has all ATXs, and useless those that the survey does not ask again.
	done    sources
	useless map[peer.ID]bool
	// hasUsableList: the node has all or nearly all that some peer lists. hasWitness: one such peer is a witness.
	hasUsableList, hasWitness bool
	// wasRefused is set if a witness has answered a request for its list with an error.
	wasRefused bool
	// witnesses has the peers that have proven to be witnesses since the survey began.
	witnesses map[peer.ID]bool
	// lastProgress is when a peer last finished, or ATXs arrived. Tasks set fetched for that.
	began, lastProgress time.Time
	fetched             atomic.Bool
}

// surveyedEpochs are the epochs from first to last. They are read when the first peer is worth asking, because they
// have millions of ATXs, and a survey that finds no witness is repeated often.
type surveyedEpochs struct {
	first, last wire.EpochID

	mu   sync.Mutex
	read []epoch
}

func (e *surveyedEpochs) get(ctx context.Context, s *Syncer) ([]epoch, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for publish := e.first + wire.EpochID(len(e.read)); publish <= e.last; publish++ {
		next, err := s.readEpoch(ctx, publish)
		if err != nil {
			return nil, err
		}
		e.read = append(e.read, next)
	}
	return e.read, nil
}

// answer is the result of one attempt at a peer.
type answer struct {
	from peer.ID
	// nearlyDelivered: at most a few of the ATXs were not available.
	whole, nearlyDelivered, gone bool
	isWitness                    bool
	// omitsAll: the peer lists no ATX, although the node has some.
	omitsAll bool
	err      error
}

var (
	errInterrupted = errors.New("the node has missed gossip meanwhile")
	errStalePeer   = errors.New("the peer lacks the recent ballots of the network")
)

// isUseless reports whether the peer would give the same answer again.
func (a *answer) isUseless() bool {
	return errors.Is(a.err, peer.ErrUnsupported) || errors.Is(a.err, errOwnReplica) || errors.Is(a.err, errStalePeer)
}

// recordGap records that the node may have missed ATXs. The caller holds the lock.
func (s *Syncer) recordGap() {
	s.surveyed = false
	s.witnessed = false
	s.lacksOlderEpoch = false
	s.gaps++
}

// followGaps runs a survey after the start and after each interruption, until ctx ends. It begins when the node
// validates gossip, which brings the ATXs that are published after the lists. If no witness has taken part, the survey
// is repeated for as long as there can be one.
func (s *Syncer) followGaps(ctx context.Context) {
	for pause := time.Duration(0); actor.Sleep(ctx, pause) == nil; {
		pause = s.pollPause()
		v := s.dueSurvey()
		if v == nil || len(s.deps.Peers.Connected()) == 0 {
			continue
		}
		if err := v.run(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Info("listing the present epoch failed; retrying", telemetry.KeyErr, err)
			pause = s.cfg.Interval
		}
	}
}

// dueSurvey returns a new survey, or nil if none is due.
func (s *Syncer) dueSurvey() *survey {
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status()
	receivesGossip := status.Listening && status.ATXSynced && !status.ClockDoubted
	mayFindWitness := s.evidence() == contract.EvidenceAwaited
	isUseful := !s.surveyed || mayFindWitness
	if !receivesGossip || !isUseful {
		return nil
	}
	return &survey{
		Syncer: s, began: time.Now(), gapsBefore: s.gaps,
		onlyWitnesses: s.surveyed, expectsWitness: s.surveyed && s.turnout.inNetwork,
		witnesses: make(map[peer.ID]bool), useless: make(map[peer.ID]bool),
	}
}

// run lists the previous and the present epoch, and again if a new epoch has begun meanwhile. The node then counts as
// surveyed, unless it has missed gossip since the survey began.
func (v *survey) run(ctx context.Context) error {
	present := v.presentEpoch()
	// Epoch 0 has no ATXs, so the lists begin with epoch 1 at the earliest.
	if err := v.listEpochs(ctx, max(present, 2)-1, present); err != nil {
		return err
	}
	// Repeat only once. With short epochs, another one could begin during each wait for a peer that stalls.
	if next := v.presentEpoch(); next > present && v.hasUsableList {
		if err := v.listEpochs(ctx, max(present, 1), next); err != nil {
			return err
		}
	}
	// The lists may have brought the ATXs of identities that should have voted.
	if err := v.updateTurnout(ctx); err != nil {
		return err
	}
	v.update(func() {
		v.surveyed = v.gapsBefore == v.gaps
		v.lacksWitness = v.expectsWitness && !v.hasWitness
	})
	if v.onlyWitnesses && !v.hasWitness {
		return actor.Sleep(ctx, v.cfg.Interval) // before all peers are asked again
	}
	v.deps.Log.Info("present epoch listed", "peers", len(v.done), "unfinished", len(v.open), "witness", v.hasWitness,
		telemetry.KeyTook, time.Since(v.began))
	if !v.hasWitness {
		return nil
	}
	if err := v.relistOlderEpochs(ctx); err != nil {
		return err
	}
	v.update(func() { v.witnessed = v.gapsBefore == v.gaps })
	v.askWhileIdentitiesListen(ctx)
	return nil
}

func (s *Syncer) presentEpoch() wire.EpochID { return s.cfg.Network.Epoch(s.current()) }

// listEpochs asks peers for the epochs from first to last, until waiting longer is useless.
func (v *survey) listEpochs(ctx context.Context, first, last wire.EpochID) error {
	v.startLists(first, last)
	return v.askUntil(ctx, v.shouldEnd)
}

// startLists forgets the lists so far. The next ones are of the epochs from first to last.
func (v *survey) startLists(first, last wire.EpochID) {
	v.epochs = &surveyedEpochs{first: first, last: last}
	v.hasUsableList = false
	v.hasWitness = false
	v.done = make(sources)
}

// askWhileIdentitiesListen goes on asking for two layers, if few peers have listed the ATXs. That delays nothing, but
// an identity that is listening meanwhile learns of an ATX that the first lists have left out. Such an ATX comes from a
// peer that connects late, or from a witness that was still fetching it. An identity listens for at least one layer, so
// all peers are asked again after half a layer.
func (v *survey) askWhileIdentitiesListen(ctx context.Context) {
	v.onlyWitnesses = true
	maps.DeleteFunc(v.done, func(_ peer.ID, isWhole bool) bool { return !isWhole }) // stale peers are never enough
	halfLayer := v.cfg.Network.LayerDuration / 2
	if finished := v.askFor(ctx, halfLayer); finished {
		return
	}
	v.startLists(v.epochs.first, v.epochs.last)
	clear(v.useless)
	v.askFor(ctx, 3*halfLayer)
}

// askFor asks peers for at most some time. It reports whether enough have listed, or a gap needs a new survey.
func (v *survey) askFor(ctx context.Context, limit time.Duration) (finished bool) {
	end := time.Now().Add(limit)
	err := v.askUntil(ctx, func() bool { return v.done.enough() || time.Now().After(end) })
	return err != nil || v.done.enough()
}

// askUntil asks peers until isOver reports true. It fails as soon as the node has missed gossip.
func (v *survey) askUntil(ctx context.Context, isOver func() bool) error {
	v.open = make(map[peer.ID]bool)
	tasks, ctx := actor.NewGroup(ctx)
	defer tasks.Stop()
	answers := make(chan answer)
	for !v.isInterrupted() {
		for _, id := range v.peersToAsk() {
			v.open[id] = true // until an attempt fails
			// The survey ends after some time without progress. A peer that is asked early restarts that time. Later
			// ones do not, or a stream of new peers could keep the survey open for ever.
			if time.Since(v.began) < v.cfg.Network.LayerDuration/4 {
				v.lastProgress = time.Now()
			}
			isWitness := v.witnesses[id]
			tasks.Spawn(func() { v.ask(ctx, id, isWitness, answers) })
		}
		if isOver() {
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

func (v *survey) isInterrupted() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.gaps != v.gapsBefore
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
		return open || done || v.useless[id]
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
	case !v.hasUsableList: // the peers that are no witnesses get another chance in the next survey
		return v.onlyWitnesses && countTrue(v.open) == 0
	case len(v.open) == 0: // after a start, the first peers to connect must not be the only ones that count
		return countTrue(v.done) >= catchup.Required(catchup.Panel) || time.Since(v.began) >= layer/4
	case countTrue(v.done) >= catchup.Required(len(v.open)+countTrue(v.done)): // a quorum has finished
		return idle >= layer/4
	}
	return idle >= max(2*layer, 3*peer.QueueTime)
}

func (v *survey) add(a answer) {
	delete(v.open, a.from)
	if v.isRelisting && a.omitsAll { // it counts like a refusal
		v.wasRefused = true
		v.useless[a.from] = true
		return
	}
	v.hasUsableList = v.hasUsableList || a.nearlyDelivered
	if a.nearlyDelivered && a.isWitness {
		v.hasWitness = true
		v.witnesses[a.from] = true
	}
	if a.isWitness && errors.As(a.err, new(*fetch.PeerError)) {
		v.wasRefused = true
	}
	switch {
	case a.err == nil:
		v.done[a.from] = a.whole
		v.lastProgress = time.Now()
	case a.isUseless():
		v.useless[a.from] = true
	case !a.gone:
		v.open[a.from] = false
	}
}

// ask repeats the task of a peer until it succeeds, or the peer is gone. isWitness is set if that is proven already.
func (v *survey) ask(ctx context.Context, from peer.ID, isWitness bool, answers chan<- answer) {
	connected, cancel := v.deps.Peers.While(ctx, from)
	defer cancel()
	for {
		a := v.attempt(connected, from, isWitness)
		a.gone = connected.Err() != nil
		select {
		case answers <- a:
		case <-ctx.Done():
		}
		hopeless := a.gone || a.isUseless()
		if a.err == nil || hopeless {
			return
		}
		v.deps.Log.Debug("syncing from a peer failed", telemetry.KeyPeer, from, telemetry.KeyErr, a.err)
		_ = actor.Sleep(connected, withJitter(v.cfg.Interval)) // the next attempt finds that the peer is gone
	}
}

// attempt finds out whether a peer is a witness, and then fetches its ATXs. In the other order, the peer might have
// caught up with the network only after its lists.
func (v *survey) attempt(ctx context.Context, from peer.ID, isWitness bool) answer {
	standing := standingWitness
	if !isWitness {
		var err error
		if standing, err = v.standingOf(ctx, from); err != nil {
			return answer{from: from, err: err}
		}
	}
	if v.onlyWitnesses && standing != standingWitness {
		return answer{from: from, err: errStalePeer}
	}
	a := v.fetchATXs(ctx, from)
	a.isWitness = standing == standingWitness
	if standing == standingStale { // stale peers must not make a quorum that ends the wait for a witness
		a.whole = false
	}
	return a
}

// fetchATXs fetches the ATXs that a peer lists for the epochs of the survey.
func (v *survey) fetchATXs(ctx context.Context, from peer.ID) answer {
	claimed := &claim{from: from, kind: wire.HintATX, fetched: &v.fetched}
	listsAny := false
	listsTooFew := false
	epochs, err := v.epochs.get(ctx, v.Syncer)
	if err != nil {
		return answer{from: from, err: err}
	}
	for len(epochs) > 0 && !claimed.isDubious() {
		lists, err := v.obtainATXs(ctx, claimed, epochs)
		if err != nil {
			return answer{from: from, err: err}
		}
		for _, list := range lists {
			omitsKnownATXs := list.known.count > 0 && !list.isWhole()
			listsAny = listsAny || !list.empty()
			listsTooFew = listsTooFew || omitsKnownATXs
		}
		epochs = epochs[len(lists):]
	}
	return answer{
		from: from, whole: listsAny && !listsTooFew, omitsAll: !listsAny && listsTooFew,
		nearlyDelivered: !claimed.isDubious(), err: claimed.err(),
	}
}
