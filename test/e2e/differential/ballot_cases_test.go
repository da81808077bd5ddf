package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// settled is a layer that the nodes have synced and verified, and that has no block.
const settled = firstLive - perEpoch/2

func ballotCases() []testCase {
	fetchedIn := func(l wire.LayerID) func(*trial, func(*ballot)) {
		return func(c *trial, change func(*ballot)) {
			b := c.newcomer(l)
			change(b)
			b.fetched()
		}
	}
	rows := slices.Concat(ballotFields, ballotSlots, ballotReferences, ballotVotes)
	return slices.Concat(
		table("ballot/gossip", rows, gossipProposal),
		table("ballot/fetched", rows, fetchedIn(firstLive+past-3)),
		table("ballot/previous epoch", ballotSlots, fetchedIn(firstLive-10)),
		table("set/gossip", sets, gossipProposal),
		table("set/fetched", sets, fetchedIn(firstLive+past-3)),
		table("set/previous epoch", sets, fetchedIn(firstLive-10)),
		scripts("ballot/fetched", ballotLayers),
	)
}

func gossipProposal(c *trial, change func(*ballot)) {
	b := c.newcomer(c.next())
	change(b)
	b.gossip()
}

var ballotFields = []row[*ballot]{
	{"trailing byte", func(b *ballot) { b.mangle = extended }},
	{"last byte missing", func(b *ballot) { b.mangle = truncated }},
	{"wrong signature", func(b *ballot) { b.sign().Ballot.Signature[0]++ }},
	{"obsolete active set", func(b *ballot) { b.ActiveSet = []wire.ATXID{b.AtxID} }},
	{"ATX zero", func(b *ballot) { b.AtxID = wire.ATXID{} }},
	{"ATX golden", func(b *ballot) { b.AtxID = b.c.golden() }},
	{"ATX missing", func(b *ballot) { b.AtxID = b.c.missingATX() }},
	{"ATX of another identity", func(b *ballot) { b.AtxID = b.c.member(live).last() }},
	{"ATX of the next epoch", func(b *ballot) { b.AtxID = b.c.activate(b.s, live+1) }},
	{"ATX to fetch", func(b *ballot) { b.s = b.c.smesher(); b.SmesherID, b.AtxID = b.s.id, b.c.activate(b.s, live) }},
	{"ATX with a nonce above int64", func(b *ballot) {
		s := b.c.smesher()
		s.nonce = 1 << 63
		*b = *b.c.ballot(b.c.join(s, live), b.Layer)
	}},
}

var ballotSlots = []row[*ballot]{
	{"ordinary", func(*ballot) {}},
	{"no epoch data", func(b *ballot) { b.EpochData = nil }},
	{"beacon zero", func(b *ballot) { b.withBeacon(wire.Beacon{}) }},
	{"another beacon", func(b *ballot) { b.withBeacon(wire.Beacon{9}) }},
	{"no slots", func(b *ballot) { b.EpochData.EligibilityCount = 0 }},
	{"one slot too few", func(b *ballot) { b.EpochData.EligibilityCount-- }},
	{"most slots", func(b *ballot) { b.EpochData.EligibilityCount = math.MaxUint32 }},
	{"no proof", func(b *ballot) { b.EligibilityProofs = []wire.VotingEligibility{} }},
	{"three proofs", func(b *ballot) { b.prove(3) }},
	{"proofs that descend", func(b *ballot) { slices.Reverse(b.prove(2)) }},
	{"one proof twice", func(b *ballot) { b.EligibilityProofs = slices.Repeat(b.prove(1), 2) }},
	{"wrong second proof", func(b *ballot) { b.prove(2)[1].Sig[40]++ }},
	{"proof of another layer", func(b *ballot) { b.EligibilityProofs = b.own(-1).prove(1) }},
	{"proof beyond the slots", func(b *ballot) {
		b.EligibilityProofs = b.s.slots(b.Layer, b.beacon, b.EpochData.EligibilityCount, math.MaxUint32, 1)
	}},
}

var ballotReferences = []row[*ballot]{
	{"reference to fetch", func(b *ballot) { b.refer(b.own(-2)) }},
	{"reference missing", func(b *ballot) { b.refer(b.own(-2)).RefBallot[0]++ }},
	{"reference that is ignored", func(b *ballot) { b.refer(b.own(-2).spoiled()) }},
	{"reference that is rejected", func(b *ballot) { b.refer(b.own(-2).withBeacon(wire.Beacon{})) }},
	{"reference and epoch data", func(b *ballot) { b.RefBallot = b.own(-2).id() }},
	{"reference in a later layer", func(b *ballot) { b.refer(b.own(1)) }},
	{"reference of another identity", func(b *ballot) { b.refer(b.foreign(-2)) }},
	{"reference with another beacon", func(b *ballot) { b.refer(b.own(-2).withBeacon(wire.Beacon{9})) }},
	{"reference without epoch data", func(b *ballot) { b.refer(b.own(-2).refer(b.own(-3))) }},
	{"reference that is also the base", func(b *ballot) { b.refer(b.own(-2)).on(b.own(-2)) }},
	{"reference of the previous epoch", func(b *ballot) {
		old := b.c.newcomer(settled)
		*b = *b.c.ballot(b.c.join(old.s, live), b.Layer).refer(old)
	}},
	{"base to fetch", func(b *ballot) { b.on(b.foreign(-3)) }},
	{"base missing", func(b *ballot) { b.Votes.Base = wire.BallotID(b.c.random().Truncate()) }},
	{"base that is ignored", func(b *ballot) { b.on(b.foreign(-3).spoiled()) }},
	{"base in the same layer", func(b *ballot) { b.on(b.foreign(0)) }},
	{"base in a later layer", func(b *ballot) { b.on(b.foreign(1)) }},
	{"base of the previous epoch", func(b *ballot) { b.on(b.c.newcomer(settled)) }},
	{"base with another beacon", func(b *ballot) { b.on(b.foreign(-3).withBeacon(wire.Beacon{9})) }},
	{"base pruned", func(b *ballot) { b.on(b.c.anchors[0]) }},
	{"base zero", func(b *ballot) { b.Votes.Base, b.base = wire.BallotID{}, nil }},
	{"base is an own first ballot with another set", func(b *ballot) { b.on(b.own(-3).repeat(2)) }},
}

var ballotVotes = []row[*ballot]{
	{"wrong opinion hash", func(b *ballot) { b.spoiled() }},
	{"for an unknown block", func(b *ballot) { b.Votes.Support = b.invented(1, settled) }},
	{"for the zero block", func(b *ballot) { b.Votes.Support = []wire.Vote{{LayerID: settled}} }},
	{"for two old blocks of a layer", func(b *ballot) { b.Votes.Support = b.invented(2, b.Layer-6) }},
	{"for two recent blocks of a layer", func(b *ballot) { b.Votes.Support = b.invented(2, b.Layer-5) }},
	{"for one block twice", func(b *ballot) { b.Votes.Support = slices.Repeat(b.invented(1, settled), 2) }},
	{"for one block in two layers", func(b *ballot) {
		b.Votes.Support = slices.Repeat(b.invented(1, settled), 2)
		b.Votes.Support[1].LayerID++
	}},
	{"for a block with the largest height", func(b *ballot) {
		b.Votes.Support = []wire.Vote{b.c.oldBlock(math.MaxUint64)}
	}},
	{"for a block of its own layer", func(b *ballot) { b.Votes.Support = b.invented(1, b.Layer) }},
	{"for a block before the window", func(b *ballot) { b.Votes.Support = b.invented(1, genesis+9) }},
	{"for the most blocks", func(b *ballot) { b.Votes.Support = b.invented(maxExceptions, settled+2) }},
	{"for too many blocks", func(b *ballot) { b.Votes.Support = b.invented(maxExceptions+1, settled+2) }},
	{"for and against a block", func(b *ballot) {
		b.Votes.Support = b.invented(1, settled)
		b.Votes.Against = b.Votes.Support
	}},
	{"for a block and against it in another layer", func(b *ballot) {
		b.Votes.Support = b.invented(1, settled)
		b.Votes.Against = []wire.Vote{{ID: b.Votes.Support[0].ID, LayerID: settled + 1}}
	}},
	{"for a block on which the base abstains", func(b *ballot) {
		base := b.foreign(-3)
		base.Votes.Abstain = []wire.LayerID{settled}
		b.on(base).Votes.Support = b.invented(1, settled)
	}},
	{"against a valid block", func(b *ballot) { b.Votes.Against = []wire.Vote{b.c.oldBlock(0)} }},
	{"against a block with a wrong height", func(b *ballot) { b.Votes.Against = []wire.Vote{b.c.oldBlock(1)} }},
	{"against the most blocks", func(b *ballot) { b.Votes.Against = b.invented(wire.MaxVotes, settled) }},
	{"against a block of the largest layer", func(b *ballot) { b.Votes.Against = b.invented(1, math.MaxUint32) }},
	{"against a block of layer 0", func(b *ballot) { b.Votes.Against = b.invented(1, 0) }},
	{"abstains on a valid block", func(b *ballot) { b.Votes.Abstain = []wire.LayerID{b.c.oldBlock(0).LayerID} }},
	{"abstains twice", func(b *ballot) { b.Votes.Abstain = []wire.LayerID{settled, settled} }},
	{"abstains on a later layer", func(b *ballot) { b.Votes.Abstain = []wire.LayerID{b.Layer + 5} }},
	{"abstains and votes", func(b *ballot) {
		b.Votes.Abstain, b.Votes.Against = []wire.LayerID{settled}, b.invented(1, settled)
	}},
}

// oldBlock returns a vote on the block of the previous epoch, whose true height is 0.
func (w *world) oldBlock(height uint64) wire.Vote {
	v := w.blocks[len(w.blocks)-2]
	v.Height = height
	return v
}

var ballotLayers = []testCase{
	{"layer of genesis", func(c *trial) { c.newcomer(genesis).fetched() }},
	{"layer before the window", func(c *trial) { c.newcomer(firstLive - window - 20).fetched() }},
	{"first layer of the epoch", func(c *trial) { c.newcomer(firstLive).fetched() }},
	{"last layer of the epoch", func(c *trial) { c.newcomer(firstLive + perEpoch - 1).fetched() }},
	{"layer of the next epoch", func(c *trial) { c.newcomer(firstLive + perEpoch + 5).fetched() }},
	{"layer of the epoch after the next", func(c *trial) { c.newcomer(firstLive + 2*perEpoch + 5).fetched() }},
	{"false slots in the next epoch", func(c *trial) {
		b := c.newcomer(firstLive + perEpoch + 6)
		b.EpochData.EligibilityCount++
		b.fetched()
	}},
	{"missing set two epochs ago", func(c *trial) {
		b := c.newcomer(firstLive - perEpoch - 1)
		b.EpochData.ActiveSetHash = c.random()
		b.fetched()
	}},
	{"another ballot than the requested one", func(c *trial) {
		b := c.newcomer(settled)
		c.store.put(b.hash(), c.store.get(b.own(1).hash()))
		b.fetched()
	}},
}
