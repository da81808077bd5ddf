package syncing

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing/survey"
)

var errStalePeer = errors.New("the peer lacks the recent ballots of the network")

// surveyedEpochs are the epochs of a poll. They are read when the first peer is worth asking, because they
// have millions of ATXs, and a survey that finds no witness is repeated often.
type surveyedEpochs struct {
	survey.Lists

	mu   sync.Mutex
	read []epoch
}

func (e *surveyedEpochs) get(ctx context.Context, s *Syncer) ([]epoch, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for publish := e.First + wire.EpochID(len(e.read)); publish <= e.Last; publish++ {
		next, err := s.readEpoch(ctx, publish)
		if err != nil {
			return nil, err
		}
		e.read = append(e.read, next)
	}
	return e.read, nil
}

// taskSet has the goroutines that one survey.StopTasks ends.
type taskSet struct {
	spawn func(task func(context.Context))
	// stop waits for the tasks, and continues a panic of theirs.
	stop func()
	// done is closed after such a panic, and when the syncer stops.
	done <-chan struct{}
}

func newTaskSet(ctx context.Context) *taskSet {
	group, ctx := actor.NewGroup(ctx)
	spawn := func(task func(context.Context)) { group.Spawn(func() { task(ctx) }) }
	return &taskSet{spawn: spawn, stop: group.Stop, done: ctx.Done()}
}

func send(ctx context.Context, mailbox chan<- survey.Message, m survey.Message) {
	select {
	case mailbox <- m:
	case <-ctx.Done():
	}
}

// surveyTask carries out a survey.Ask in a goroutine of its own.
type surveyTask struct {
	*Syncer
	survey.Ask
	epochs *surveyedEpochs
	// fetched is set whenever ATXs arrive.
	fetched *atomic.Bool
}

// run repeats its attempt until it succeeds, or another one is pointless.
func (t *surveyTask) run(ctx context.Context, mailbox chan<- survey.Message) {
	connected, cancel := t.deps.Peers.While(ctx, t.Peer)
	defer cancel()
	for {
		answer, err := t.attempt(connected)
		answer.From = t.Peer
		if err != nil {
			answer.Outcome = outcomeOfFailure(connected, err)
		}
		send(ctx, mailbox, answer)
		if answer.Outcome != survey.Failed {
			return
		}
		t.deps.Log.Debug("syncing from a peer failed", telemetry.KeyPeer, t.Peer, telemetry.KeyErr, err)
		_ = actor.Sleep(connected, withJitter(t.cfg.Interval)) // the next attempt finds that the peer is gone
	}
}

func outcomeOfFailure(connected context.Context, err error) survey.Outcome {
	switch {
	case errors.Is(err, peer.ErrUnsupported), errors.Is(err, errOwnReplica), errors.Is(err, errStalePeer):
		return survey.Useless
	case connected.Err() != nil:
		return survey.Gone
	}
	return survey.Failed
}

// attempt finds out whether the peer is a witness, and then fetches its ATXs. In the other order, the peer might have
// caught up with the network only after its lists. The answer may have evidence even after an error.
func (t *surveyTask) attempt(ctx context.Context) (answer survey.Answer, err error) {
	standing := standingWitness
	if !t.IsWitness {
		if standing, err = t.standingOf(ctx, t.Peer); err != nil {
			return answer, err
		}
	}
	isWitness := standing == standingWitness
	if t.Goal == survey.OnlyWitnesses && !isWitness {
		return answer, errStalePeer
	}
	answer, err = t.fetchATXs(ctx)
	switch {
	case isWitness && answer.Evidence == survey.PeerDelivered:
		answer.Evidence = survey.WitnessDelivered
	case isWitness && errors.As(err, new(*fetch.PeerError)):
		answer.Evidence = survey.WitnessRefused
	case standing == standingStale && answer.Outcome == survey.Whole:
		answer.Outcome = survey.Partial // stale peers must not make a quorum that ends the wait for a witness
	}
	return answer, err
}

// fetchATXs fetches the ATXs that the peer lists.
func (t *surveyTask) fetchATXs(ctx context.Context) (answer survey.Answer, _ error) {
	claimed := &claim{from: t.Peer, kind: wire.HintATX, fetched: t.fetched}
	listsAny := false
	listsTooFew := false
	epochs, err := t.epochs.get(ctx, t.Syncer)
	if err != nil {
		return answer, err
	}
	for len(epochs) > 0 && !claimed.isDubious() {
		lists, err := t.obtainATXs(ctx, claimed, epochs)
		if err != nil {
			return answer, err
		}
		for _, list := range lists {
			omitsKnownATXs := list.known.count > 0 && !list.isWhole()
			listsAny = listsAny || !list.empty()
			listsTooFew = listsTooFew || omitsKnownATXs
		}
		epochs = epochs[len(lists):]
	}
	answer.Outcome = outcomeOfLists(listsAny, listsTooFew)
	if !claimed.isDubious() {
		answer.Evidence = survey.PeerDelivered
	}
	return answer, claimed.err()
}

func outcomeOfLists(listsAny, listsTooFew bool) survey.Outcome {
	switch {
	case listsAny && !listsTooFew:
		return survey.Whole
	case !listsAny && listsTooFew:
		return survey.OmitsAll
	}
	return survey.Partial
}
