package hare

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Step is the result of handling a gossip message.
type Step struct {
	Action validation.Action
	// Err is a *RuleError unless the message was accepted or is pending.
	Err     error
	Effects []Effect
	// Ticket identifies a pending message.
	Ticket Ticket
}

func refuse(err *RuleError) Step { return Step{Action: err.Rule.action(), Err: err} }

// incoming is a message during its validation.
type incoming struct {
	message *wire.HareMessage
	peer    Peer
	// local messages come from this process, so there is no peer to fetch from.
	local bool
	// id is the hash of the received body.
	id wire.Hash32
	// compact is the number of received compact ids.
	compact int
	// recovered is set once the message has a full list.
	recovered bool
	// exchanged is set once the full list was requested from the peer.
	exchanged bool
}

// Handle validates a gossip message (spec 05 §4).
func (h *Hare) Handle(peer Peer, raw []byte) Step {
	m, err := wire.DecodeHare(raw, h.params.Hare4)
	if err != nil {
		return refuse(violation(Decoding, "%v", err))
	}
	return h.receive(incoming{message: m, peer: peer})
}

func (h *Hare) receive(in incoming) Step {
	if err := checkForm(&in.message.Body); err != nil {
		return refuse(err)
	}
	if h.session(in.message.Body.Layer) == nil {
		return refuse(violation(NotRegistered, "layer %d", in.message.Body.Layer))
	}
	if h.isCompact(in.message) {
		return h.expand(in)
	}
	return h.verify(in)
}

// checkForm implements step 2, and checks the range of rounds.
func checkForm(b *wire.HareBody) *RuleError {
	switch {
	case refers(b.Round) && b.Value.Reference == nil:
		return violation(Form, "round %d without reference", b.Round)
	case lists(b.Round) && b.Value.Reference != nil:
		return violation(Form, "round %d with reference", b.Round)
	case b.Round > wire.Notify:
		return violation(RoundRange, "round %d", b.Round)
	}
	return nil
}

// isCompact reports whether the message's full list must be recovered first.
func (h *Hare) isCompact(m *wire.HareMessage) bool {
	return h.params.Hare4 && m.Body.Round == wire.Preround
}

// verify checks the signature, over the full list.
func (h *Hare) verify(in incoming) Step {
	meta := in.message.Body.Metadata()
	if !h.node.VerifyHare(in.message.Sender, codec.MustEncode(&meta), in.message.Signature) {
		if h.isCompact(in.message) && !in.exchanged {
			return h.fetch(in)
		}
		return refuse(violation(InvalidSignature, "sender %v", in.message.Sender))
	}
	if h.params.Strict.InLayer(in.message.Body.Layer) {
		if err := checkStrictForm(&in.message.Body); err != nil {
			return refuse(err)
		}
	}
	return h.admit(in, meta.MsgHash)
}

// admit checks the seats and passes the message to the session (steps 6 to 11).
func (h *Hare) admit(in incoming, hash wire.Hash32) Step {
	m := in.message
	s := h.session(m.Body.Layer)
	if s == nil {
		return refuse(violation(NotRegistered, "layer %d", m.Body.Layer))
	}
	if h.isCompact(m) {
		h.serving.add(in.id, m, false)
	}
	malicious := h.isMalicious(s, m.Sender)
	if !h.seatsValid(m) {
		return refuse(violation(ZeroGrade, "sender %v, round %d", m.Sender, m.Body.Absolute()))
	}
	if h.isCompact(m) {
		h.serving.add(in.id, m, true)
	}
	gossip, proof := s.protocol.Receive(Input{
		Message: m, Hash: hash, Grade: bestEligibility, Malicious: malicious,
	})
	var effects []Effect
	if proof != nil && !malicious {
		s.marked[m.Sender] = struct{}{}
		effects = append(effects, Equivocation{Node: m.Sender, Proof: &wire.MalfeasanceProof{
			Layer: m.Body.Layer, Type: wire.HareEquivocation, Data: proof,
		}})
	}
	if !gossip {
		step := refuse(violation(GradedGossip, "sender %v, round %d", m.Sender, m.Body.Absolute()))
		step.Effects = effects
		return step
	}
	return Step{Action: validation.Accept, Effects: effects}
}

// isMalicious also includes identities that the session itself has found to equivocate.
func (h *Hare) isMalicious(s *session, id wire.NodeID) bool {
	_, marked := s.marked[id]
	return marked || h.node.IsMalicious(id)
}

// seatsValid reports whether the sender has the claimed seats (spec 05 §2.8).
func (h *Hare) seatsValid(m *wire.HareMessage) bool {
	e := m.Body.Eligibility
	if e.Count == 0 {
		return false
	}
	valid, err := h.oracle.Validate(h.params.Seat(m.Body.Layer, m.Body.IterRound, m.Sender, e.Proof), e.Count)
	return err == nil && valid
}

// Signed accepts a local message with the signature that Sign requested. Messages that
// fail hare's validation are not published (spec 05 §0.3).
func (h *Hare) Signed(m *wire.HareMessage) Step {
	wired, err := h.wireForm(m)
	if err != nil {
		return refuse(err)
	}
	raw := codec.MustEncode(wired)
	step := h.receive(incoming{message: wired, local: true})
	if step.Action == validation.Accept {
		step.Effects = append(step.Effects, Publish{Topic: h.params.ProtocolName, Message: raw})
	}
	return step
}
