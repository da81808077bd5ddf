package hare

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxIdle limits the cached messages that no tally reads: for iterations that are never
// reached, and for rounds without messages.
const maxIdle = 1 << 16

// Protocol is the state machine of one layer (spec 05 §5). The caller must verify
// signatures and eligibility.
type Protocol struct {
	at         wire.IterRound
	threshold  uint16
	iterations uint8
	// strict: the strict rules apply (spec 10 §8).
	strict bool

	initial []wire.ProposalID
	coin    *wire.VrfSignature
	coinOut bool

	result     *wire.Hash32
	locked     *wire.Hash32
	hardLocked bool

	valid  map[wire.Hash32][]wire.ProposalID
	rounds map[wire.IterRound]*roundLog
	known  index
	idle   int
}

// NewProtocol returns a protocol before its preround. A proposal or value needs
// committee/2+1 seats; iterations is the number of full iterations.
func NewProtocol(committee uint16, iterations uint8) *Protocol {
	return &Protocol{
		threshold:  committee/2 + 1,
		iterations: iterations,
		valid:      make(map[wire.Hash32][]wire.ProposalID),
		rounds:     make(map[wire.IterRound]*roundLog),
	}
}

// At returns the next round that Execute executes.
func (p *Protocol) At() wire.IterRound { return p.at }

// SetInitial sets the proposals to support in the preround. They are sent in ascending
// order, which hare4 requires; hare3 accepts any order.
func (p *Protocol) SetInitial(list []wire.ProposalID) {
	p.initial = slices.SortedFunc(slices.Values(list), wire.Compare20[wire.ProposalID])
}

// Input is a validated message.
type Input struct {
	Message *wire.HareMessage
	// Hash is the hash of the message's body.
	Hash wire.Hash32
	// Grade is the grade of the sender's eligibility: 5 is the best, 0 is not allowed.
	Grade uint8
	// Malicious: the sender was already known to be malicious.
	Malicious bool
}

// entry is what a session stores for a sender in a round.
type entry struct {
	sender        wire.NodeID
	hash          wire.Hash32
	signature     wire.EdSignature
	proof         wire.VrfSignature // propose: what selects the leader
	count         uint16
	grade         uint8
	malicious     bool
	hasOther      bool
	received      wire.IterRound
	otherReceived wire.IterRound // valid with hasOther

	reference wire.Hash32 // commit and notify; valid with hasReference
	// For a list, hasReference is set once its reference was computed.
	hasReference bool
	ids          []uint32          // preround: indices of the proposals
	list         []wire.ProposalID // propose
}

// roundLog has the entries of a round in the order of arrival.
type roundLog struct {
	bySender map[wire.NodeID]int
	entries  []entry
}

// Receive implements graded gossip (spec 05 §5.3). It returns whether to relay the
// message, and a proof if the sender equivocated.
func (p *Protocol) Receive(in Input) (gossip bool, proof *wire.HareProof) {
	body := &in.Message.Body
	key := body.IterRound
	log := p.rounds[key]
	if log == nil {
		log = &roundLog{bySender: make(map[wire.NodeID]int)}
		p.rounds[key] = log
	}
	i, ok := log.bySender[in.Message.Sender]
	switch {
	case !ok:
		if !p.admit(key) {
			return false, nil
		}
		log.bySender[in.Message.Sender] = len(log.entries)
		log.entries = append(log.entries, p.newEntry(in))
	case log.entries[i].hash == in.Hash || log.entries[i].malicious:
		return false, nil
	default:
		proof = p.equivocation(&log.entries[i], in)
	}
	p.draw(key.Round, &body.Eligibility)
	return true, proof
}

// admit limits the number of messages that no tally reads.
func (p *Protocol) admit(key wire.IterRound) bool {
	if p.reads(key) {
		return true
	}
	p.idle++
	return p.idle <= maxIdle
}

// reads reports whether a tally reads the round's messages.
func (p *Protocol) reads(key wire.IterRound) bool {
	switch key.Round {
	case wire.Preround:
		return key.Iter == 0
	case wire.Commit:
		return key.Iter < p.iterations || key == beforeFirstCommit()
	default:
		return canSend(key.Round) && key.Iter < p.iterations
	}
}

// beforeFirstCommit is the round in which the first iteration reads the commits of the
// previous iteration.
func beforeFirstCommit() wire.IterRound { return wire.IterRound{Iter: 255, Round: wire.Commit} }

func (p *Protocol) newEntry(in Input) entry {
	m := in.Message
	e := entry{
		sender:    m.Sender,
		hash:      in.Hash,
		signature: m.Signature,
		count:     m.Body.Eligibility.Count,
		grade:     in.Grade,
		malicious: in.Malicious,
		received:  p.at,
	}
	if !p.reads(m.Body.IterRound) {
		return e
	}
	switch value := &m.Body.Value; m.Body.Round {
	case wire.Preround:
		e.ids = p.known.intern(value.Proposals)
	case wire.Propose:
		e.list = value.Proposals
		e.proof = p.ticket(&m.Body.Eligibility)
	default:
		if value.Reference != nil {
			e.reference = *value.Reference
			e.hasReference = true
		}
	}
	return e
}

// equivocation keeps the better of two different messages and marks the sender.
func (p *Protocol) equivocation(held *entry, in Input) *wire.HareProof {
	key := in.Message.Body.IterRound
	layer := in.Message.Body.Layer
	newcomer := entry{sender: in.Message.Sender, hash: in.Hash, signature: in.Message.Signature}
	proof := &wire.HareProof{Messages: [2]wire.HareProofMsg{
		held.summary(layer, key), newcomer.summary(layer, key),
	}}
	other := p.at
	if in.Grade > held.grade {
		other = held.received
		*held = p.newEntry(in)
	}
	held.malicious = true
	held.otherReceived = other
	held.hasOther = true
	return proof
}

func (e *entry) summary(layer wire.LayerID, key wire.IterRound) wire.HareProofMsg {
	return wire.HareProofMsg{
		InnerMsg:  wire.HareMetadata{Layer: layer, Round: key.Absolute(), MsgHash: e.hash},
		SmesherID: e.sender,
		Signature: e.signature,
	}
}

// draw keeps the smallest proof of a preround message for the coin.
func (p *Protocol) draw(round wire.HareRound, seats *wire.HareEligibility) {
	if round != wire.Preround {
		return
	}
	ticket := p.ticket(seats)
	if p.coin == nil || vrf.Compare(ticket, *p.coin) < 0 {
		p.coin = &ticket
	}
}
