package beacon

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// maxUnknownVoters limits the number of stored voters without an ATX in the epoch,
// because anyone can create keys.
const maxUnknownVoters = 1 << 16

// voteWeight returns the weight of the votes of the ATX's identity.
func (a *ATX) voteWeight() uint64 {
	if a.Malicious {
		return 0
	}
	return a.Weight
}

// voter holds the votes of an identity in the epoch.
type voter struct {
	rounds  []uint64 // bit r is set when it voted in round r
	first   []Proposal
	listed  bool // it has a first vote
	repeats bool // first lists some proposal twice
}

// vote marks a round and reports whether it is the first vote in it.
func (v *voter) vote(round uint32) bool {
	word := int(round / 64)
	bit := uint64(1) << (round % 64)
	for len(v.rounds) <= word {
		v.rounds = append(v.rounds, 0)
	}
	fresh := v.rounds[word]&bit == 0
	v.rounds[word] |= bit
	return fresh
}

// participant is a participating local identity.
type participant struct {
	id    wire.NodeID
	nonce uint64
}

// epochState is the state of one epoch (spec 05 §13). Weight and thresholds do not
// change after its creation.
type epochState struct {
	epoch  wire.EpochID
	start  time.Time
	weight uint64
	loose  Threshold // for proposals and ATXs a little late
	strict Threshold
	reader Reader
	// malicious has the identities that were malicious when the state was created.
	malicious map[wire.NodeID]bool
	locals    []participant
	phaseEnd  time.Time // zero while proposals are in time

	valid         proposalSet
	potential     proposalSet
	margins       map[Proposal]*Margin
	proposed      map[wire.NodeID]struct{}
	voters        map[wire.NodeID]*voter
	unknownVoters int
}

// newEpochState computes the state from the ATXs that target the epoch. It returns nil
// if they have no weight.
func (p *Protocol) newEpochState(epoch wire.EpochID) (*epochState, error) {
	s := &epochState{
		epoch: epoch, start: p.params.epochStart(epoch),
		reader: p.reader, malicious: map[wire.NodeID]bool{}, valid: proposalSet{}, potential: proposalSet{},
		margins: map[Proposal]*Margin{}, proposed: map[wire.NodeID]struct{}{}, voters: map[wire.NodeID]*voter{},
	}
	atxs, err := p.reader.ATXs(epoch)
	if err != nil {
		return nil, fmt.Errorf("atxs of epoch %s: %w", epoch, err)
	}
	var early, late int
	for a := range atxs {
		s.weight += a.voteWeight()
		if first, _ := p.reader.FirstATX(a.Node, epoch); first.ID != a.ID {
			continue
		}
		if a.Malicious {
			s.malicious[a.Node] = true
		}
		switch {
		case a.Received.Before(s.start.Add(-p.params.Grace)):
			early++
		case a.Received.Before(s.start):
			late++
		}
		if err := p.enlist(s, a.Node); err != nil {
			return nil, err
		}
	}
	if s.weight == 0 {
		return nil, nil
	}
	s.loose = NewThreshold(p.params.Kappa, p.params.Q, early)
	s.strict = NewThreshold(p.params.Kappa, p.params.Q, early+late)
	return s, nil
}

// member returns the ATX of an identity, or nil. The state has no copy of the ATXs: there may be
// millions.
func (s *epochState) member(id wire.NodeID) *ATX {
	a, ok := s.reader.FirstATX(id, s.epoch)
	if !ok {
		return nil
	}
	a.Malicious = s.malicious[id]
	return &a
}

// enlist adds a local identity as a participant if it has a VRF nonce.
func (p *Protocol) enlist(s *epochState, id wire.NodeID) error {
	if _, local := p.locals[id]; !local {
		return nil
	}
	nonce, ok, err := p.reader.Nonce(id, s.epoch)
	if err != nil {
		return fmt.Errorf("nonce of %s: %w", id, err)
	}
	if ok {
		s.locals = append(s.locals, participant{id, nonce})
	}
	return nil
}

// markVoted marks a vote and reports whether it is the identity's first in the round.
// It must be called before the check whether the identity is active (spec 05 §16.1).
func (s *epochState) markVoted(id wire.NodeID, round uint32) bool {
	v := s.voters[id]
	if v == nil {
		if s.member(id) == nil {
			if s.unknownVoters >= maxUnknownVoters {
				return true
			}
			s.unknownVoters++
		}
		v = &voter{}
		s.voters[id] = v
	}
	return v.vote(round)
}

// addValid and addPotential add a proposal. This resets the votes for the value, as in
// the whole network (spec 05 §15.4).
func (s *epochState) addValid(p Proposal) {
	s.valid[p] = struct{}{}
	s.margins[p] = new(Margin)
}

func (s *epochState) addPotential(p Proposal) {
	s.potential[p] = struct{}{}
	s.margins[p] = new(Margin)
}

// support and oppose count a vote. Values without a received proposal are skipped.
func (s *epochState) support(p Proposal, weight uint64) {
	if m := s.margins[p]; m != nil {
		m.add(weight)
	}
}

func (s *epochState) oppose(p Proposal, weight uint64) {
	if m := s.margins[p]; m != nil {
		m.sub(weight)
	}
}

// firstVote counts a first vote. All its values count, but only the first ones are the
// basis of the voter's bit vectors.
func (s *epochState) firstVote(m *wire.FirstVotingMessage, weight uint64, limit int) {
	for _, p := range m.ValidProposals {
		s.support(p, weight)
	}
	for _, p := range m.PotentiallyValidProposals {
		s.oppose(p, weight)
	}
	list := slices.Concat(m.ValidProposals, m.PotentiallyValidProposals)
	list = slices.Clip(list[:min(limit, len(list))])
	v := s.voters[m.SmesherID]
	v.first = list
	v.listed = true
	v.repeats = len(newSet(list)) != len(list)
}

// vote counts a bit vector over the voter's first-round list. A value listed
// twice counts once on each side.
func (s *epochState) vote(v *voter, vector []byte, weight uint64) {
	if v.repeats {
		support, against := DecodeVotes(v.first, vector)
		for p := range newSet(support) {
			s.support(p, weight)
		}
		for p := range newSet(against) {
			s.oppose(p, weight)
		}
		return
	}
	for i, p := range v.first {
		if votesFor(vector, i) {
			s.support(p, weight)
		} else {
			s.oppose(p, weight)
		}
	}
}

func (s *epochState) tally(theta *big.Rat) Opinion {
	return tally(s.margins, VotingThreshold(theta, s.weight))
}
