package survey

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// refusalsUntilPruned is how often the witnesses refuse an older epoch, before they are assumed to have pruned it. A
// peer that is busy refuses too.
const refusalsUntilPruned = 3

// Config has the parameters of one survey.
type Config struct {
	Goal Goal
	// Gaps is View.Gaps at the time when the goal was chosen.
	Gaps int
	// Layer is the duration of a layer, and Retry the pause before an older epoch is polled again.
	Layer, Retry time.Duration
	// Width is how many peers are asked at once. After MaxLists lists no further peer is asked, however short they are.
	Width, MaxLists int
	// FirstEpoch is the oldest epoch to list. It is at least 1.
	FirstEpoch wire.EpochID
}

// Survey is the state machine. It is not safe for concurrent use.
type Survey struct {
	cfg   Config
	state State
	// recent is the poll of the last two epochs, and older the poll of one epoch before them.
	recent, older *poll
	// witnesses has the peers that have delivered a list as witnesses.
	witnesses map[peer.ID]bool
	// oldest is the oldest epoch that was polled so far, and refusals is how often the witnesses have refused it.
	oldest   wire.EpochID
	refusals int
	// deadline ends Pausing, Confirming and Reconfirming.
	deadline time.Time
	// effects are the result of the Step that is in progress.
	effects []Effect
}

// New returns a survey in the state Listing. It asks its first peers at the first Tick.
func New(cfg Config, now time.Time, current wire.EpochID) *Survey {
	s := &Survey{
		cfg: cfg, witnesses: make(map[peer.ID]bool),
		recent: newPoll(&cfg, cfg.Goal, now), older: newPoll(&cfg, OnlyWitnesses, now),
	}
	s.recent.restart(max(current, 2)-1, current) // epoch 0 has no ATXs
	return s
}

// State returns the state after the last Step.
func (s *Survey) State() State { return s.state }

// Step handles a message, and returns what the actor must do before the next one.
func (s *Survey) Step(view View, m Message) []Effect {
	s.effects = nil
	switch {
	case s.state.IsFinal():
	case view.Gaps != s.cfg.Gaps:
		s.emit(StopTasks{})
		s.state = s.stateAfterGap()
	default:
		s.receive(view.Now, m)
		for next := s.advance(view); next != s.state; next = s.advance(view) {
			s.state = next
		}
	}
	return s.effects
}

func (s *Survey) emit(e Effect) { s.effects = append(s.effects, e) }

func (s *Survey) stateAfterGap() State {
	if s.state == Confirming || s.state == Reconfirming {
		return Done
	}
	return Interrupted
}

func (s *Survey) receive(now time.Time, m Message) {
	switch m := m.(type) {
	case Answer:
		s.addAnswer(now, m)
	case WitnessedEpochs:
		if s.state == Choosing {
			s.state = s.chooseEpoch(now, m)
		}
	}
}

func (s *Survey) addAnswer(now time.Time, a Answer) {
	p := s.recent
	if s.state == Relisting {
		p = s.older
		if a.Outcome == OmitsAll { // the peer may never have had this epoch
			a = Answer{From: a.From, Outcome: Useless, Evidence: WitnessRefused}
		}
	}
	if !p.hasTask(a.From) {
		return
	}
	p.add(now, a)
	if a.Evidence == WitnessDelivered {
		s.witnesses[a.From] = true
	}
}

// advance does the work of the current state, and returns the next state, which may be the same.
func (s *Survey) advance(view View) State {
	switch s.state {
	case Listing, ListingNewEpoch:
		return s.list(view)
	case Relisting:
		return s.relist(view)
	case Pausing:
		if view.Now.Before(s.deadline) {
			return Pausing
		}
		return Relisting
	case Confirming, Reconfirming:
		return s.confirm(view)
	default:
		return s.state
	}
}

func (s *Survey) askPeers(p *poll, view View) {
	chosen := p.choosePeers(view)
	for _, id := range chosen {
		s.emit(Ask{Peer: id, Lists: p.lists, Goal: p.goal, IsWitness: s.witnesses[id]})
	}
	p.noteProgress(view, len(chosen))
}

func (s *Survey) list(view View) State {
	p := s.recent
	s.askPeers(p, view)
	if !p.isOver(view.Now) {
		return s.state
	}
	s.emit(StopTasks{})
	lacksNewEpoch := view.Epoch > p.lists.Last && p.evidence >= PeerDelivered
	if s.state == Listing && lacksNewEpoch {
		p.restart(max(p.lists.Last, 1), view.Epoch)
		return ListingNewEpoch
	}
	byWitness := p.evidence == WitnessDelivered
	s.emit(ReportListed{ByWitness: byWitness, Finished: p.count(partial, whole), Unfinished: p.count(asked, retrying)})
	p.forget(asked, retrying)
	switch {
	case byWitness:
		s.oldest = p.lists.First
		s.emit(LoadEpochs{})
		return Choosing
	case p.goal == OnlyWitnesses:
		return Fruitless
	}
	return Done
}

// chooseEpoch begins with the newest unwitnessed epoch, because peers prune from the oldest on.
func (s *Survey) chooseEpoch(now time.Time, witnessed WitnessedEpochs) State {
	for s.oldest > s.cfg.FirstEpoch {
		s.oldest--
		if !slices.Contains(witnessed, s.oldest) {
			s.older.restart(s.oldest, s.oldest)
			s.refusals = 0
			return Relisting
		}
	}
	s.emit(ReportWitnessed{})
	s.recent.goal = OnlyWitnesses
	s.recent.forget(partial) // stale peers are never enough
	s.deadline = now.Add(s.cfg.Layer / 2)
	return Confirming
}

func (s *Survey) relist(view View) State {
	p := s.older
	s.askPeers(p, view)
	if !p.isOver(view.Now) {
		return Relisting
	}
	s.emit(StopTasks{})
	if p.evidence == WitnessDelivered {
		p.excludeUnfinished() // a peer that stalls delays one epoch, and not each
		s.emit(RecordEpoch{s.oldest})
		s.emit(LoadEpochs{})
		return Choosing
	}
	if p.evidence == WitnessRefused {
		s.refusals++
	}
	pause := s.cfg.Retry
	if s.refusals >= refusalsUntilPruned {
		s.emit(ReportPruned{s.oldest})
		pause = s.cfg.Layer / 4 // much less than the time for which a stale peer counts as lagging
	}
	p.evidence = NoEvidence
	p.forget(asked, retrying, excluded)
	s.deadline = view.Now.Add(max(pause, time.Nanosecond)) // without any pause, this Step might never end
	return Pausing
}

func (s *Survey) confirm(view View) State {
	p := s.recent
	s.askPeers(p, view)
	if !p.hasEnoughLists() && !view.Now.After(s.deadline) {
		return s.state
	}
	s.emit(StopTasks{})
	if p.hasEnoughLists() || s.state == Reconfirming {
		return Done
	}
	p.restart(p.lists.First, p.lists.Last)
	p.forget(excluded)
	s.deadline = view.Now.Add(3 * s.cfg.Layer / 2)
	return Reconfirming
}
