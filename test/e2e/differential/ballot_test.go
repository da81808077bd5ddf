package differential_test

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// marks is the first of the empty layers on which the ballots of a case abstain, in the pattern of its number. A node
// does not decode votes if it knows their hash, so no two cases may share an opinion. And no node builds on a ballot
// that abstains, so that one wrong verdict does not spoil the others.
const marks = firstLive - perEpoch + 5

// ballot is a ballot and its proposal in the making.
type ballot struct {
	wire.Proposal
	steps
	c     *trial
	s     *smesher
	epoch wire.EpochID
	base  *ballot
	// plain omits the marks.
	plain   bool
	beacon  wire.Beacon
	opinion map[wire.LayerID]layerVote
}

type layerVote struct {
	abstain bool
	blocks  []wire.Vote
}

// ballot returns a first ballot that supports the blocks of the history. Its active set has only its own ATX, so that
// it has slots in every layer.
func (c *trial) ballot(s *smesher, l wire.LayerID) *ballot {
	e := epochOf(l)
	b := &ballot{c: c, s: s, epoch: e, beacon: beaconOf(e), plain: l < marks+16}
	b.Layer, b.SmesherID, b.AtxID = l, s.id, s.atx[e]
	for _, anchor := range slices.Backward(c.anchors) {
		if anchor.Layer < l {
			b.on(anchor)
			break
		}
	}
	return b.declare(e, s.weight(), b.AtxID)
}

// own returns another first ballot of the identity, some layers later.
func (b *ballot) own(distance int) *ballot { return b.c.ballot(b.s, b.Layer+wire.LayerID(distance)) }

// foreign returns a ballot of a new identity, some layers later.
func (b *ballot) foreign(distance int) *ballot { return b.c.newcomer(b.Layer + wire.LayerID(distance)) }

func (c *trial) newcomer(l wire.LayerID) *ballot { return c.ballot(c.member(epochOf(l)), l) }

// declare names an active set that states an epoch, and the number of slots that follows from a total weight.
func (b *ballot) declare(e wire.EpochID, total uint64, atxs ...wire.ATXID) *ballot {
	b.EpochData = &wire.EpochData{Beacon: b.beacon, EligibilityCount: b.s.slotsAmong(total)}
	b.EpochData.ActiveSetHash = b.c.set(e, slices.SortedFunc(slices.Values(atxs), wire.Compare[wire.ATXID]))
	return b
}

// repeat names a set that has the ballot's ATX n times.
func (b *ballot) repeat(n int) *ballot {
	return b.declare(b.epoch, uint64(n)*b.s.weight(), slices.Repeat([]wire.ATXID{b.AtxID}, n)...)
}

func (c *trial) set(e wire.EpochID, atxs []wire.ATXID) wire.Hash32 {
	hash := wire.HashATXList(atxs)
	if e < live-1 {
		c.prunable.Store(hash, nil)
	}
	c.store.put(hash, codec.MustEncode(&wire.EpochActiveSet{Epoch: e, Set: atxs}))
	return hash
}

func (b *ballot) refer(to *ballot) *ballot {
	b.RefBallot, b.EpochData, b.beacon = to.id(), nil, to.beacon
	return b
}

func (b *ballot) on(base *ballot) *ballot {
	b.Votes.Base, b.base = base.id(), base
	return b
}

func (b *ballot) withBeacon(beacon wire.Beacon) *ballot {
	b.beacon, b.EpochData.Beacon = beacon, beacon
	return b
}

// unmarked lets honest nodes build on the ballot.
func (b *ballot) unmarked() *ballot {
	b.plain = true
	return b
}

// spoiled gives it a wrong opinion hash, which a node notices only when it has all dependencies.
func (b *ballot) spoiled() *ballot {
	b.vote().OpinionHash = b.c.random()
	return b
}

// invented returns votes for n blocks of a layer that do not exist.
func (b *ballot) invented(n int, l wire.LayerID) []wire.Vote {
	return many(n, func(int) wire.Vote { return wire.Vote{ID: wire.BlockID(b.c.random().Truncate()), LayerID: l} })
}

// prove gives it the proofs of its first n slots in the layer.
func (b *ballot) prove(n int) []wire.VotingEligibility {
	b.EligibilityProofs = b.s.slots(b.Layer, b.beacon, 0, math.MaxUint32, n)
	return b.EligibilityProofs
}

// vote completes the votes, and computes the opinion hash.
func (b *ballot) vote() *ballot {
	if !b.due(1) {
		return b
	}
	if b.EligibilityProofs == nil {
		b.prove(1)
	}
	for _, v := range b.c.blocks {
		if v.LayerID < b.Layer && (b.base == nil || v.LayerID >= b.base.Layer) {
			b.Votes.Support = append(b.Votes.Support, v)
		}
	}
	for bit := range wire.LayerID(16) {
		if !b.plain && b.c.number>>bit&1 == 1 {
			b.Votes.Abstain = append(b.Votes.Abstain, marks+bit)
		}
	}
	b.decode()
	var previous *wire.Hash32
	for l := wire.LayerID(genesis); l < min(b.Layer, firstLive+3*perEpoch); l++ {
		v := b.opinion[l]
		b.OpinionHash = tortoise.OpinionHash(previous, v.abstain && len(v.blocks) == 0, v.blocks)
		previous = new(b.OpinionHash)
	}
	return b
}

// decode applies the votes to the votes of the base (spec 06 §9.4), but refuses nothing.
func (b *ballot) decode() {
	b.opinion = make(map[wire.LayerID]layerVote)
	if b.base != nil {
		maps.Copy(b.opinion, b.base.opinion)
	}
	for i, v := range slices.Concat(b.Votes.Against, b.Votes.Support) {
		at := b.opinion[v.LayerID]
		at.blocks = slices.DeleteFunc(slices.Clone(at.blocks), func(old wire.Vote) bool { return old.ID == v.ID })
		if i >= len(b.Votes.Against) {
			at.blocks = append(at.blocks, v)
		}
		slices.SortFunc(at.blocks, func(x, y wire.Vote) int {
			return cmp.Or(cmp.Compare(x.Height, y.Height), wire.Compare20(x.ID, y.ID))
		})
		b.opinion[v.LayerID] = at
	}
	for _, l := range b.Votes.Abstain {
		b.opinion[l] = layerVote{abstain: true}
	}
	maps.DeleteFunc(b.opinion, func(l wire.LayerID, _ layerVote) bool { return l >= b.Layer })
}

func (b *ballot) sign() *ballot {
	if b.vote().due(2) {
		b.Ballot.Signature = b.s.sign(signing.Ballot, b.Ballot.SignedBytes())
	}
	return b
}

// id completes and serves the ballot.
func (b *ballot) id() wire.BallotID {
	if b.sign().due(3) {
		b.c.store.put(wire.Pad32(b.Ballot.ID()), b.encode(&b.Ballot))
	}
	return b.Ballot.ID()
}

func (b *ballot) hash() wire.Hash32 { return wire.Pad32(b.id()) }

// propose completes and encodes the proposal.
func (b *ballot) propose() []byte {
	b.id()
	if b.due(4) {
		b.Signature = b.s.sign(signing.Proposal, b.SignedBytes())
	}
	return b.encode(&b.Proposal)
}

func (b *ballot) compactID() wire.CompactProposalID {
	return wire.CompactProposalID(b.EligibilityProofs[0].Sig[:])
}

// announce sends the proposal in its layer, as one on which the case builds.
func (b *ballot) announce() *ballot {
	raw := b.propose()
	b.c.flush()
	b.c.enter(b.Layer)
	b.c.announce(peer.TopicProposal, raw)
	return b
}

// gossip sends the proposal in its layer, and notes the verdict.
func (b *ballot) gossip() *ballot { return b.gossipIn(b.Layer) }

func (b *ballot) gossipIn(l wire.LayerID) *ballot {
	raw := b.propose()
	b.c.enter(l)
	b.c.gossip(peer.TopicProposal, raw)
	b.c.stored("ballot", wire.HintBallot, b.hash())
	b.c.stored("proposal", wire.HintProposal, wire.Pad32(b.ID()))
	return b
}

// offer makes the nodes fetch the ballot, as the base of a proposal that they then ignore.
func (b *ballot) offer() *ballot {
	b.id()
	carrier := b.c.newcomer(b.c.next()).on(b).spoiled()
	raw := carrier.propose()
	b.c.enter(carrier.Layer)
	b.c.send(peer.TopicProposal, raw)
	return b
}

// fetched offers the ballot, and notes the verdict.
func (b *ballot) fetched() {
	b.offer().c.disconnected()
	b.c.stored("ballot", wire.HintBallot, b.hash())
}

// plant offers the ballot, and waits until it is stored.
func (b *ballot) plant() *ballot {
	b.offer().c.until(layerTime, b.c.serves(wire.HintBallot, b.hash()))
	return b
}
