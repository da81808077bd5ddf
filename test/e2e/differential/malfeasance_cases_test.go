package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func malfeasanceCases() []testCase {
	return slices.Concat(scripts("malfeasance/detected", offences), table("malfeasance/gossip", accusations, accuse))
}

// fork sends the ATXs of an identity one after another. The ATXs of some epochs all follow the present last one.
func (c *trial) fork(s *smesher, epochs ...wire.EpochID) *smesher {
	chain := slices.Clip(s.chain)
	for _, e := range epochs {
		s.chain = chain
		s.ticks++
		c.sendATX(c.activate(s, e+1))
		c.awaitATX(s.last())
	}
	c.weighed(s.last())
	c.malicious(s)
	return s
}

// Whether a node relays the second object depends on whether the proof of another node has arrived before it.
var offences = []testCase{
	{"two initial ATXs in an epoch", func(c *trial) { c.fork(c.smesher(), live, live) }},
	{"two initial ATXs in two epochs", func(c *trial) { c.fork(c.smesher(), live-1, live) }},
	{"two successors in an epoch", func(c *trial) { c.fork(c.member(live-1), live, live) }},
	{"two successors in two epochs", func(c *trial) { c.fork(c.member(live-1), live-1, live) }},
	{"two successors, the older one last", func(c *trial) { c.fork(c.member(live-1), live, live-1) }},
	{"ATX of a malicious identity", func(c *trial) {
		c.gossipATX(c.activate(c.fork(c.smesher(), live-1, live-1), live+1))
	}},
	{"set with two ATXs of an identity", func(c *trial) {
		s := c.member(live)
		first := s.last()
		s.chain = nil
		c.fork(s, live-1)
		c.newcomer(c.next()).declare(live, 3, first, s.last()).gossip()
	}},
	{"two proposals in a layer", func(c *trial) {
		b := c.newcomer(c.next()).announce().own(0).repeat(2).ignored()
		c.stored("ballot", wire.HintBallot, b.hash())
		c.malicious(b.s)
	}},
	{"two fetched ballots in a layer", func(c *trial) {
		b := c.newcomer(settled).plant()
		b.own(0).repeat(2).fetched()
		c.malicious(b.s)
	}},
	{"base is the third ballot in a layer", func(c *trial) {
		b := c.newcomer(firstLive + 4).plant().own(0).repeat(2).plant().own(0).repeat(3)
		c.newcomer(c.next()).on(b).gossip()
	}},
}

// accusation is a proof of two ballots in a layer, in the making.
type accusation struct {
	wire.MalfeasanceGossip
	steps
	c       *trial
	signers [2]*smesher
	signed  [2]wire.BallotMetadata
	domain  signing.Domain
}

func (c *trial) accusation() *accusation {
	s := c.member(live)
	a := &accusation{c: c, signers: [2]*smesher{s, s}, domain: signing.Ballot}
	a.signed = [2]wire.BallotMetadata{{Layer: settled, MsgHash: c.random()}, {Layer: settled, MsgHash: c.random()}}
	a.Layer, a.Type = settled, wire.MultipleBallots
	return a
}

func (a *accusation) bytes() []byte {
	proof := new(wire.BallotProof)
	for i, s := range a.signers {
		signature := s.sign(a.domain, codec.MustEncode(&a.signed[i]))
		proof.Messages[i] = wire.BallotProofMsg{InnerMsg: a.signed[i], SmesherID: s.id, Signature: signature}
	}
	a.Data = proof
	return a.encode(&a.MalfeasanceGossip)
}

func accuse(c *trial, change func(*accusation)) {
	a := c.accusation()
	change(a)
	c.gossip(peer.TopicMalfeasance, a.bytes())
	c.malicious(a.signers[0])
}

var accusations = []row[*accusation]{
	{"ordinary", func(*accusation) {}},
	{"trailing byte", func(a *accusation) { a.mangle = extended }},
	{"largest layer", func(a *accusation) { a.Layer = math.MaxUint32 }},
	{"obsolete eligibility", func(a *accusation) { a.Eligibility = new(wire.HareEligibilityGossip) }},
	{"one ballot twice", func(a *accusation) { a.signed[1] = a.signed[0] }},
	{"two layers", func(a *accusation) { a.signed[1].Layer++ }},
	{"two identities", func(a *accusation) { a.signers[1] = a.c.member(live) }},
	{"signed as proposals", func(a *accusation) { a.domain = signing.Proposal }},
	{"identity without an ATX", func(a *accusation) { s := a.c.smesher(); a.signers = [2]*smesher{s, s} }},
	{"identity of a pruned epoch", func(a *accusation) { s := a.c.member(2); a.signers = [2]*smesher{s, s} }},
}
