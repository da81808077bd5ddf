package beacon

import (
	"iter"
	"time"

	"github.com/smeshery/smeshery/pkg/beacon/weakcoin"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Reader provides stored data. Errors are internal; a missing object is not an error.
type Reader interface {
	// ATXs returns all ATXs published in the epoch before target, in storage order.
	ATXs(target wire.EpochID) (iter.Seq[ATX], error)
	// FirstATX returns the identity's first of these ATXs, also if it was stored after ATXs was
	// called. It is called only for epochs whose ATXs were read.
	FirstATX(id wire.NodeID, target wire.EpochID) (ATX, bool)
	// Nonce returns the VRF nonce of the identity's newest ATX with a nonce that was
	// published before the epoch.
	Nonce(id wire.NodeID, epoch wire.EpochID) (nonce uint64, ok bool, err error)
	// Beacon returns the stored beacon.
	Beacon(epoch wire.EpochID) (beacon wire.Beacon, ok bool, err error)
}

// ATX is an ATX that targets an epoch.
type ATX struct {
	ID        wire.ATXID
	Node      wire.NodeID
	Weight    uint64
	Units     uint32
	Received  time.Time
	Malicious bool
}

// Verifier verifies signatures and VRF proofs.
type Verifier interface {
	VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool
	VerifyFirstVote(id wire.NodeID, body []byte, sig wire.EdSignature) bool
	VerifyVote(id wire.NodeID, body []byte, sig wire.EdSignature) bool
}

// Phase is the phase of the protocol in the current epoch.
type Phase uint8

// Phases. A new epoch leads from Idle to Proposing; Voting and Tossing alternate until
// the last round; the end and every error lead to Idle.
const (
	Idle Phase = iota
	Proposing
	FirstVoting
	Voting
	Tossing
)

// Protocol is the beacon state machine. It is not safe for concurrent use.
type Protocol struct {
	params   Params
	reader   Reader
	verifier Verifier
	coin     *weakcoin.Coin

	locals    map[wire.NodeID]struct{}
	synced    bool
	listening bool

	seen     wire.EpochID // newest epoch the clock has reached
	phase    Phase
	running  *epochState // nil when idle
	deadline time.Time   // end of the phase
	round    uint32
	nextVote time.Time // from then on, votes of the next round are accepted
	opinion  Opinion

	epochs  map[wire.EpochID]*epochState
	beacons map[wire.EpochID]wire.Beacon
	ballots map[wire.EpochID]*ballotTally

	out Effects
}

// New restores a protocol from the stored data in reader. It does not participate in
// the epoch of now (spec 05 §12).
func New(now time.Time, params Params, reader Reader, verifier Verifier) (*Protocol, Effects) {
	p := &Protocol{
		params: params, reader: reader, verifier: verifier,
		seen:    params.epochAt(now),
		locals:  map[wire.NodeID]struct{}{},
		epochs:  map[wire.EpochID]*epochState{},
		beacons: map[wire.EpochID]wire.Beacon{},
		ballots: map[wire.EpochID]*ballotTally{},
	}
	p.coin = weakcoin.New(weakcoin.NewParams(params.Rounds), coinSource{p})
	return p, p.flush()
}

// Join adds a local identity. It participates from the next epoch on.
func (p *Protocol) Join(id wire.NodeID) { p.locals[id] = struct{}{} }

// Leave removes a local identity.
func (p *Protocol) Leave(id wire.NodeID) { delete(p.locals, id) }

// SetSync sets whether the node is synced, and whether it processes gossip (spec 08 §8.1).
func (p *Protocol) SetSync(synced, listening bool) {
	p.synced = synced
	p.listening = listening
}

// state returns the epoch's state, which is created on first use; nil without weight.
func (p *Protocol) state(epoch wire.EpochID) (*epochState, error) {
	if s := p.epochs[epoch]; s != nil {
		return s, nil
	}
	s, err := p.newEpochState(epoch)
	if s != nil {
		p.epochs[epoch] = s
	}
	return s, err
}

// flush returns the collected effects and resets them.
func (p *Protocol) flush() Effects {
	out := p.out
	p.out = Effects{}
	out.WakeAt = p.params.epochStart(p.seen + 1)
	if p.phase != Idle && p.deadline.Before(out.WakeAt) {
		out.WakeAt = p.deadline
	}
	return out
}

func (p *Protocol) sign(kind Kind, id wire.NodeID, messages ...[]byte) {
	p.out.Sign = append(p.out.Sign, Request{kind, id, p.running.epoch, p.round, messages})
}

// coinSource implements weakcoin.Source. After a failed read there is no nonce: the
// message is dropped and does not count against the peer.
type coinSource struct{ p *Protocol }

func (c coinSource) Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool) {
	nonce, ok, err := c.p.reader.Nonce(id, epoch)
	return nonce, ok && err == nil
}

func (c coinSource) Units(id wire.NodeID, epoch wire.EpochID) uint32 {
	if s := c.p.epochs[epoch]; s != nil {
		if m := s.member(id); m != nil && !m.Malicious {
			return m.Units
		}
	}
	return 0
}

func (c coinSource) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return c.p.verifier.VerifyVRF(id, message, proof)
}
