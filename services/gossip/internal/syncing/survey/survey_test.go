package survey

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

const (
	layer   = 5 * time.Minute
	retry   = 10 * time.Second
	current = 4
)

// run is a survey with its view, and the effects of its last step.
type run struct {
	*Survey
	view View
	last []Effect
}

func newRun(goal Goal, peers int) *run {
	r := &run{view: View{Now: time.Unix(0, 0), Epoch: current}}
	cfg := Config{Goal: goal, Layer: layer, Retry: retry, Width: 4, MaxLists: 8, FirstEpoch: 1}
	r.Survey = New(cfg, r.view.Now, current)
	for i := range peers {
		r.view.Connected = append(r.view.Connected, peertest.ID(i))
	}
	return r
}

func (r *run) send(m Message) { r.last = r.Step(r.view, m) }

type event func(*run)

func wait(d time.Duration) event {
	return func(r *run) {
		r.view.Now = r.view.Now.Add(d)
		r.send(Tick{})
	}
}

func answer(outcome Outcome, evidence Evidence, peers ...int) event {
	return func(r *run) {
		for _, i := range peers {
			r.send(Answer{peertest.ID(i), outcome, evidence})
		}
	}
}

func all(events ...event) event {
	return func(r *run) {
		for _, e := range events {
			e(r)
		}
	}
}

func witness(peers ...int) event        { return answer(Whole, WitnessDelivered, peers...) }
func load(epochs WitnessedEpochs) event { return func(r *run) { r.send(epochs) } }
func newEpoch(r *run)                   { r.view.Epoch++ }
func gap(r *run)                        { r.view.Gaps++ }

func TestSurvey_WaitsForPeers(t *testing.T) {
	patience := max(2*layer, 3*peer.QueueTime)
	connect := func(r *run) { r.view.Connected = append(r.view.Connected, peertest.ID(99)) }
	busy := func(r *run) {
		r.view.Busy = true
		wait(time.Hour)(r)
		r.view.Busy = false
	}
	for name, c := range map[string]struct {
		peers  int
		events event
		wait   time.Duration
	}{
		"that may still connect":      {2, witness(0, 1), layer / 4},
		"that stall beside a quorum":  {4, witness(0, 1, 2), layer / 4},
		"that stall beside one":       {2, witness(0), patience},
		"that have failed":            {2, all(witness(0), answer(Failed, NoEvidence, 1)), patience},
		"that stall beside new nodes": {4, answer(Partial, WitnessDelivered, 0, 1, 2), patience},
		"after the last ATX":          {2, all(witness(0), busy), patience},
		"anew for an early peer":      {2, all(witness(0), connect, wait(time.Second)), patience},
		"no longer for a late peer":   {2, all(witness(0), connect, wait(layer)), patience - layer},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(AnyPeer, c.peers)
			all(wait(0), c.events, wait(c.wait-1))(r)
			require.Equal(t, Listing, r.State())
			wait(1)(r)
			require.Equal(t, Choosing, r.State())
		})
	}
}

func TestSurvey_Transitions(t *testing.T) {
	type effects = []Effect
	stop := StopTasks{}
	ask := func(goal Goal, lists Lists) Ask { return Ask{peertest.ID(0), lists, goal, true} }
	listed := effects{stop, ReportListed{ByWitness: true, Finished: 1}, LoadEpochs{}}
	relisting := all(witness(0), load(nil))
	confirming := all(witness(0), load(WitnessedEpochs{1, 2}))
	refusal := all(wait(retry), answer(Failed, WitnessRefused, 0))
	failure := all(wait(retry), answer(Failed, NoEvidence, 0))
	for name, c := range map[string]struct {
		goal    Goal
		events  event
		state   State
		effects effects
	}{
		"no list":         {AnyPeer, all(answer(Useless, NoEvidence, 0), wait(time.Hour)), Listing, nil},
		"an unasked list": {AnyPeer, all(witness(1), wait(time.Hour)), Listing, nil},
		"a stale list":    {AnyPeer, answer(Partial, PeerDelivered, 0), Done, effects{stop, ReportListed{Finished: 1}}},
		"no witness":      {OnlyWitnesses, answer(Useless, NoEvidence, 0), Fruitless, effects{stop, ReportListed{}}},
		"a witness":       {AnyPeer, witness(0), Choosing, listed},
		"a gap before it": {AnyPeer, all(gap, witness(0)), Interrupted, effects{stop}},
		"two new epochs":  {AnyPeer, all(newEpoch, witness(0), newEpoch, witness(0)), Choosing, listed},
		"an older epoch":  {AnyPeer, relisting, Relisting, effects{ask(OnlyWitnesses, Lists{2, 2, 1})}},
		"it is delivered": {AnyPeer, all(relisting, witness(0)), Choosing, effects{stop, RecordEpoch{2}, LoadEpochs{}}},
		"it is omitted":   {AnyPeer, all(relisting, answer(OmitsAll, WitnessDelivered, 0)), Pausing, effects{stop}},
		"two refusals":    {AnyPeer, all(relisting, refusal, refusal, failure), Pausing, effects{stop}},
		"three refusals": {
			AnyPeer, all(relisting, refusal, refusal, refusal), Pausing, effects{stop, ReportPruned{2}},
		},
		"no older epoch":   {AnyPeer, confirming, Confirming, effects{ReportWitnessed{}}},
		"a gap after that": {AnyPeer, all(confirming, gap, wait(0)), Done, effects{stop}},
		"two layers later": {AnyPeer, all(confirming, wait(layer/2+1), wait(3*layer/2+1)), Done, effects{stop}},
		"half a layer later": {
			AnyPeer, all(confirming, wait(layer/2+1)), Reconfirming, effects{stop, ask(OnlyWitnesses, Lists{3, 4, 2})},
		},
		"a new epoch": {
			AnyPeer, all(newEpoch, witness(0)), ListingNewEpoch, effects{stop, ask(AnyPeer, Lists{4, 5, 2})},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(c.goal, 1)
			all(wait(layer), c.events)(r)
			require.Equal(t, c.state, r.State())
			require.Equal(t, c.effects, r.last)
		})
	}
}
