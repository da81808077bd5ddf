package differential_test

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

func proposalCases() []testCase {
	return slices.Concat(table("proposal/gossip", proposalFields, gossipProposal), scripts("proposal/order", orders))
}

var proposalFields = []row[*ballot]{
	{"wrong signature", func(b *ballot) { b.propose(); b.Signature[0]++ }},
	{"invented mesh hash", func(b *ballot) { b.MeshHash = b.c.random() }},
	{"wrong opinion hash and a proof of another layer", func(b *ballot) {
		b.spoiled().EligibilityProofs = b.own(-1).prove(1)
	}},
	{"empty set", func(b *ballot) { b.declare(live, 1) }},
	{"set with the zero hash", func(b *ballot) { b.EpochData.ActiveSetHash = wire.Hash32{} }},
	{"set of the network", func(b *ballot) {
		*b = *b.c.ballot(b.c.join(b.c.lucky(b.Layer), live), b.Layer)
		b.declare(live, b.c.weight, b.c.store.atxs[live-1]...)
	}},
	{"missing transaction", func(b *ballot) { b.TxIDs = []wire.TransactionID{wire.TransactionID(b.c.random())} }},
	{"zero transaction", func(b *ballot) { b.TxIDs = make([]wire.TransactionID, 1) }},
	{"applied transaction", func(b *ballot) { b.TxIDs = b.c.spawn(owners()[0])[:1] }},
	{"one transaction twice", func(b *ballot) { b.TxIDs = slices.Repeat(b.c.spawn(owners()[0])[:1], 2) }},
}

var orders = []testCase{
	{"two layers early", func(c *trial) { l := c.next(); c.newcomer(l + 2).gossipIn(l) }},
	{"five layers late", func(c *trial) { l := c.next(); c.newcomer(l - 5).gossipIn(l) }},
	{"layer of genesis", func(c *trial) { c.newcomer(genesis).gossipIn(c.next()) }},
	{"after its ballot", func(c *trial) { c.newcomer(c.next() + 2).plant().gossip() }},
	{"after its reference", func(c *trial) { b := c.newcomer(c.next()).announce(); b.own(1).refer(b).gossip() }},
	{"after a reference without epoch data", func(c *trial) {
		first := c.newcomer(firstLive + 3)
		second := first.own(1).refer(first).plant()
		c.ballot(first.s, c.next()).refer(second).gossip()
	}},
	{"after a first ballot with another set", func(c *trial) {
		c.newcomer(c.next()).announce().own(1).repeat(2).gossip()
	}},
	{"after another proposal of its ballot", func(c *trial) {
		b := c.newcomer(c.next()).announce().own(0)
		b.MeshHash = c.random()
		c.malicious(b.gossip().s)
	}},
	{"wrong proof in a known ballot", func(c *trial) {
		b := c.newcomer(c.next()).announce().own(0)
		b.prove(1)[0].Sig[40]++
		b.gossip()
	}},
	{"wrong votes for a known opinion", func(c *trial) {
		b := c.newcomer(c.next())
		b.foreign(0).announce()
		b.vote().Votes.Support = b.invented(1, settled)
		b.gossip()
	}},
	{"after a copy with wrong votes", func(c *trial) {
		b := c.newcomer(c.next())
		b.vote().Votes.Support = b.invented(1, settled)
		b.ignored().own(0).gossip()
	}},
	{"after two ignored ones with other sets", func(c *trial) {
		b := c.newcomer(c.next())
		for _, copies := range []int{2, 3} {
			set := b.own(0).repeat(copies).spoiled().ignored().EpochData.ActiveSetHash
			// A set that has not arrived counts as the largest, and so would delay the last proposal.
			c.until(layerTime/4, c.serves(wire.HintActiveSet, set))
		}
		elapse(layerTime / 14)
		b.gossip()
	}},
	{"after its set was missing", late(func(b *ballot) wire.Hash32 { return b.EpochData.ActiveSetHash })},
	{"after its base was missing", late(func(b *ballot) wire.Hash32 { return b.on(b.foreign(-3)).base.hash() })},
	{"after an ATX of its set was missing", late(func(b *ballot) wire.Hash32 {
		id := b.c.atx(b.c.smesher(), live-1).id()
		b.declare(live, 2, b.AtxID, id)
		return wire.Hash32(id)
	})},
	{"after its set has stated a false epoch", func(c *trial) {
		b := c.newcomer(c.next())
		b.declare(live+1, 1, b.AtxID).ignored()
		c.enter(b.Layer + 1)
		b.own(2).gossip()
	}},
}

// ignored sends a proposal in its layer, and gives the nodes a moment for it. They do not say when they are done.
func (b *ballot) ignored() *ballot {
	raw := b.propose()
	b.c.enter(b.Layer)
	b.c.send(peer.TopicProposal, raw)
	elapse(layerTime / 14)
	return b
}

// late withholds a dependency of a proposal, and serves it for the identity's next proposal.
func late(dependency func(*ballot) wire.Hash32) func(*trial) {
	return func(c *trial) {
		first := c.newcomer(c.next())
		second := first.own(2)
		release := c.store.withhold(dependency(first))
		c.enter(first.ignored().Layer + 1)
		release()
		second.EpochData = first.EpochData
		second.on(first.base).gossip()
	}
}
