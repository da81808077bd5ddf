package weakcoin

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// DefaultBuffer is the number of early messages that are buffered (spec 05 §17).
const DefaultBuffer = 10_000

// Params are the coin's parameters.
type Params struct {
	// MaxRound is the number of beacon rounds K.
	MaxRound uint32
	// Buffer limits the number of early messages.
	Buffer int
	// Threshold is the largest valid proof.
	Threshold wire.VrfSignature
}

// NewParams returns the parameters for a number of beacon rounds.
func NewParams(rounds uint32) Params {
	p := Params{MaxRound: rounds, Buffer: DefaultBuffer}
	for i := range p.Threshold {
		p.Threshold[i] = 0xff
	}
	return p
}

// Source provides data about identities.
type Source interface {
	// Nonce returns the identity's VRF nonce in the epoch; false if there is none.
	Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool)
	// Units returns the identity's number of units: 0 if it is malicious or has no ATX
	// for the epoch.
	Units(id wire.NodeID, epoch wire.EpochID) uint32
	// VerifyVRF verifies the identity's proof of a message.
	VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool
}

// Coin computes the weak coins of one epoch. It is not safe for concurrent use.
type Coin struct {
	params Params
	source Source

	epoch     wire.EpochID
	round     uint32
	epochOpen bool
	roundOpen bool
	smallest  *wire.VrfSignature
	buffer    []wire.WeakCoinMessage
}

// New returns a coin without an open epoch.
func New(params Params, source Source) *Coin {
	return &Coin{params: params, source: source}
}

// StartEpoch opens the epoch. The round number does not change.
func (c *Coin) StartEpoch(epoch wire.EpochID) {
	c.epoch = epoch
	c.epochOpen = true
}

// FinishEpoch closes the epoch.
func (c *Coin) FinishEpoch() {
	c.epochOpen = false
	c.round = 0
}

// StartRound opens a round and processes the buffered messages.
func (c *Coin) StartRound(round uint32) {
	c.roundOpen = true
	c.round = round
	for i := range c.buffer {
		if m := &c.buffer[i]; m.Epoch == c.epoch && m.Round == round {
			c.update(m)
		}
	}
	clear(c.buffer)
	c.buffer = c.buffer[:0]
}

// FinishRound closes the round and returns its coin; ok is false if there was no proof.
// Only this resets the smallest proof.
func (c *Coin) FinishRound() (coin, ok bool) {
	c.roundOpen = false
	if c.smallest == nil {
		return false, false
	}
	coin = vrf.LSB(*c.smallest) == 1
	c.smallest = nil
	return coin, true
}

// Select returns the message to publish for the proofs of an identity's units, in unit
// order; nil if none is smaller than the known proofs. It does not change the state:
// the message must be passed to Handle.
func (c *Coin) Select(id wire.NodeID, proofs []wire.VrfSignature) *wire.WeakCoinMessage {
	if !c.roundOpen {
		return nil
	}
	best := -1
	for i := range proofs {
		if vrf.Compare(proofs[i], c.params.Threshold) > 0 {
			continue
		}
		if best < 0 || vrf.Compare(proofs[i], proofs[best]) < 0 {
			best = i
		}
	}
	nothingSmaller := best < 0 || c.smallest != nil && vrf.Compare(proofs[best], *c.smallest) >= 0
	if nothingSmaller {
		return nil
	}
	return &wire.WeakCoinMessage{
		Epoch: c.epoch, Round: c.round, Unit: uint32(best), NodeID: id, VRFSignature: proofs[best],
	}
}

// Handle validates and processes a message.
func (c *Coin) Handle(raw []byte) Class {
	var m wire.WeakCoinMessage
	if codec.Decode(raw, &m) != nil {
		return Malformed
	}
	if vrf.Compare(m.VRFSignature, c.params.Threshold) > 0 {
		return AboveThreshold
	}
	isCurrentRound := m.Epoch == c.epoch && m.Round == c.round
	isOpen := c.epochOpen && c.roundOpen
	if isCurrentRound && isOpen {
		return c.update(&m)
	}
	if !c.next(&m) || len(c.buffer) >= c.params.Buffer {
		return WrongRound
	}
	c.buffer = append(c.buffer, m)
	return Buffered
}

// next reports whether the message may belong to the round that opens next.
func (c *Coin) next(m *wire.WeakCoinMessage) bool {
	if m.Epoch == c.epoch {
		follows := c.round < m.Round && m.Round-1 == c.round && m.Round <= c.params.MaxRound
		return follows || c.epochOpen && !c.roundOpen
	}
	if c.epoch >= m.Epoch || m.Epoch-1 != c.epoch {
		return false
	}
	return c.round == c.params.MaxRound || !c.roundOpen && !c.epochOpen
}

// update verifies a message of the open round and keeps the proof if it is the
// smallest. It also accepts a unit equal to the number of units, one more than honest
// nodes send, as in the whole network.
func (c *Coin) update(m *wire.WeakCoinMessage) Class {
	nonce, ok := c.source.Nonce(m.NodeID, m.Epoch)
	if !ok {
		return NoNonce
	}
	input := vrf.WeakCoinMessage{Nonce: nonce, Epoch: m.Epoch, Round: m.Round, Unit: m.Unit}
	if !c.source.VerifyVRF(m.NodeID, input.Bytes(), m.VRFSignature) {
		return BadSignature
	}
	if c.source.Units(m.NodeID, m.Epoch) < m.Unit {
		return NoAllowance
	}
	if c.smallest != nil && vrf.Compare(m.VRFSignature, *c.smallest) >= 0 {
		return NotSmallest
	}
	proof := m.VRFSignature
	c.smallest = &proof
	return Accepted
}
