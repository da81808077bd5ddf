package hare

import (
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of a session, in Ended.
var (
	ErrNoConsensus = errors.New("no consensus within the iterations limit")
	ErrNoResult    = errors.New("terminated without a result")
)

// session is the agreement of one layer, with the participating local identities.
type session struct {
	layer      wire.LayerID
	start      time.Time
	beacon     wire.Beacon
	identities []wire.NodeID
	protocol   *Protocol
	// marked has the identities that the session has found to be malicious.
	marked    map[wire.NodeID]struct{}
	hasResult bool
	over      bool

	// proving is the round whose proofs were requested and have not arrived.
	proving *wire.IterRound
	// seats has the identities with seats in the next round.
	seats []Seated
	// late is the output of the last round, if its proofs had not arrived.
	late *Output
}

// Seated is an identity with seats in a round.
type Seated struct {
	Node        wire.NodeID
	Eligibility wire.HareEligibility
}

// Proof is an identity's VRF proof for Prove.
type Proof struct {
	Node  wire.NodeID
	Proof wire.VrfSignature
}

// prepare requests the proofs for the next round, if there are identities.
func (h *Hare) prepare(s *session) []Effect {
	at := s.protocol.At()
	s.seats = nil
	s.proving = nil
	if !canSend(at.Round) {
		return nil
	}
	if len(s.identities) == 0 {
		return h.afterProofs(s)
	}
	s.proving = &at
	return []Effect{Prove{
		Layer:      s.layer,
		At:         at,
		Beacon:     s.beacon,
		Message:    eligibility.Message(s.beacon, at.Absolute(), s.layer),
		Identities: s.identities,
	}}
}

// Seats passes the seats of the proofs that Prove requested, all in one call. If they arrive after
// their round was executed, the messages are still sent, until the next round.
func (h *Hare) Seats(layer wire.LayerID, at wire.IterRound, seats []Seated) []Effect {
	s := h.session(layer)
	if s == nil || !s.awaits(at) {
		return nil
	}
	seats = s.participants(seats)
	if s.late != nil && s.late.At == at {
		out := *s.late
		s.late = nil
		return h.sign(s, seats, out)
	}
	s.proving = nil
	s.seats = seats
	return h.afterProofs(s)
}

// awaits reports whether proofs for the round are still needed.
func (s *session) awaits(at wire.IterRound) bool {
	return s.late != nil && s.late.At == at || s.proving != nil && *s.proving == at
}

// participants returns the seats of the session's identities, without duplicates.
func (s *session) participants(seats []Seated) []Seated {
	open := make(map[wire.NodeID]bool, len(s.identities))
	for _, id := range s.identities {
		open[id] = true
	}
	out := make([]Seated, 0, len(seats))
	for _, seat := range seats {
		if open[seat.Node] {
			open[seat.Node] = false
			out = append(out, seat)
		}
	}
	return out
}

// afterProofs executes a preround immediately if no local identity has seats (spec 05 §6.3).
func (h *Hare) afterProofs(s *session) []Effect {
	if len(s.seats) == 0 && s.protocol.At() == (wire.IterRound{}) {
		return h.execute(s)
	}
	return nil
}

// execute executes the session's next round and prepares the one after it.
func (h *Hare) execute(s *session) []Effect {
	at := s.protocol.At()
	unproven := s.proving != nil
	mayBeEligible := unproven || len(s.seats) > 0
	if at == (wire.IterRound{}) && mayBeEligible {
		selection := h.node.Selection(s.layer, s.identities)
		selection.Strict = s.protocol.strict
		selection.Limit = h.params.maxProposals()
		s.protocol.SetInitial(SelectProposals(s.beacon, selection))
	}
	out := s.protocol.Execute()
	effects := h.sign(s, s.seats, out)
	s.late = nil
	if unproven && out.Value != nil {
		s.late = &out
	}
	if out.Coin != nil {
		effects = append(effects, WeakCoin{s.layer, *out.Coin})
	}
	if out.Result != nil {
		s.hasResult = true
		effects = append(effects, Result{s.layer, out.Result})
	}
	switch {
	case out.Terminated && s.hasResult:
		return append(effects, h.end(s, nil)...)
	case out.Terminated:
		return append(effects, h.end(s, ErrNoResult)...)
	case at.Iter >= h.params.IterationsLimit:
		return append(effects, h.end(s, ErrNoConsensus)...)
	}
	return append(effects, h.prepare(s)...)
}

func (h *Hare) end(s *session, err error) []Effect {
	s.over = true
	if i, ok := h.find(s.layer); ok {
		h.sessions = slices.Delete(h.sessions, i, i+1)
	}
	ended := Ended{Layer: s.layer, Err: err}
	if err != nil {
		return []Effect{RemoveLayer{s.layer}, ended}
	}
	return []Effect{ended}
}

// sign requests signatures of a round's value for every identity with seats (spec 05 §6.4).
func (h *Hare) sign(s *session, seats []Seated, out Output) []Effect {
	// A longer list exceeds a message; go-spacemesh would crash on it.
	nothingToSend := out.Value == nil || len(seats) == 0
	if nothingToSend || len(out.Value.Proposals) > wire.MaxHareProposals {
		return nil
	}
	value := *out.Value
	value.Hare4 = h.params.Hare4
	sign := Sign{Layer: s.layer, At: out.At, Messages: make([]*wire.HareMessage, len(seats))}
	for i, seat := range seats {
		sign.Messages[i] = &wire.HareMessage{
			Body: wire.HareBody{
				Layer: s.layer, IterRound: out.At, Value: value, Eligibility: seat.Eligibility,
			},
			Sender: seat.Node,
		}
	}
	return []Effect{sign}
}
