package differential_test

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// stories are the cases that take several layers, span a restart, or mean to harm a node.
func stories() []testCase {
	return slices.Concat(txStories(), scripts("story", []testCase{
		{"honest ballots build on a set of the epoch after the next", func(c *trial) {
			c.awaitRestart()
			c.newcomer(c.next() + 2).setOf(2).lure()
		}},
		{"honest ballots build on a chain of 75 first ballots", func(c *trial) {
			c.awaitRestart()
			c.newcomer(c.next() + 6).on(c.chain(75)).lure()
		}},
		{"honest ballots build on a vote for a valid block in a wrong layer", misplacedVote},
		{"base after 140 other sets of its ATX in a layer", func(c *trial) {
			c.awaitRestart()
			b := c.newcomer(c.next() + 3)
			c.enter(b.Layer)
			for i := range 140 {
				other := b.own(0).repeat(i + 2)
				other.EpochData.EligibilityCount = b.EpochData.EligibilityCount // so that its slot is in range
				c.send(peer.TopicProposal, other.spoiled().propose())
			}
			b.ignored().foreign(2).on(b).gossip()
			c.whether("applied", c.applies(b.Layer))
		}},
		{"set with 70 ATXs of an identity to fetch", func(c *trial) {
			b, s := c.newcomer(firstLive+3), c.smesher()
			atxs := many(70, func(i int) wire.ATXID {
				s.chain, s.ticks = nil, 0
				a := c.atx(s, live-1)
				a.Coinbase[4] = byte(i)
				return a.id()
			})
			c.stored("ballot", wire.HintBallot, b.declare(live, 1, append(atxs, b.AtxID)...).plant().hash())
			c.malicious(s)
		}},
		{"chain of 300 ballots", longChain},
		{"flood of sets after that of a second first ballot", evictedBase},
		{"flood of sets after one that elects the committee", evictedCommittee},
		{"an ATX without weight proposes", weightlessProposal},
		{"reference and base from before a restart", func(c *trial) {
			first := c.newcomer(firstLive + 3).setOf(1).plant()
			c.awaitRestart()
			c.ballot(first.s, c.next()).refer(first).on(first).gossip()
		}},
		{"reference in a later layer from before a restart", func(c *trial) {
			b := c.newcomer(firstLive + 3)
			b.refer(b.own(2)).plant()
			c.awaitRestart()
			c.newcomer(c.next()).on(b).gossip()
		}},
		{"base with wrong votes for a known opinion from before a restart", func(c *trial) {
			b := c.newcomer(firstLive + 3).plant().foreign(0)
			b.vote().Votes.Support = slices.Repeat(b.invented(1, settled), 2)
			b.plant()
			c.awaitRestart()
			next := c.newcomer(c.next()).on(b).unmarked() // so that its opinion has the marks only from the base
			next.Votes.Against = []wire.Vote{c.oldBlock(0)}
			next.gossip()
		}},
		{"set of a pruned epoch from before a restart", func(c *trial) {
			first := c.newcomer(firstLive + 3).setOf(-2).plant()
			c.awaitRestart()
			b := c.newcomer(c.next())
			b.EpochData = first.EpochData
			b.gossip()
		}},
		{"second ballot in a layer after a restart", func(c *trial) {
			b := c.newcomer(settled).plant()
			c.awaitRestart()
			b.own(0).repeat(2).fetched()
			c.malicious(b.s)
		}},
		{"chain of 900 ballots", deepChain},
		{"ATX on a pruned predecessor, sent only to the pruned node", prunedPredecessor},
		{"second ATX in a pruned epoch after a restart", func(c *trial) {
			s := c.member(2)
			c.awaitRestart()
			s.chain = nil
			c.fork(s, 1)
		}},
	}), choices())
}

func draftStories() []testCase {
	return slices.Concat(choices(), scripts("story", []testCase{
		{"two ATXs in an epoch, and no restart", func(c *trial) { c.proposeAs(c.fork(c.smesher(), live-1, live-1)) }},
		{"two ATXs in an epoch, and two ballots in a layer for one", func(c *trial) {
			b := c.ballot(c.fork(c.smesher(), live-1, live-1), c.next()).announce()
			c.stored("ballot", wire.HintBallot, b.own(0).repeat(2).ignored().hash())
		}},
		{"two ATXs in an epoch, and a ballot in a layer for each", func(c *trial) {
			s := c.member(live)
			twin := *s
			twin.chain, twin.atx = nil, maps.Clone(s.atx)
			b := c.ballot(c.fork(&twin, live-1), c.next()).announce()
			c.stored("ballot", wire.HintBallot, c.ballot(s, b.Layer).ignored().hash())
		}},
		{"an identity that has married twice proposes", func(c *trial) {
			a := c.atxV2(c.smesher(), live-1)
			a.merge(firstV2).after().marry()
			c.sendATX(a.id())
			c.awaitATX(a.id())
			c.proposeAs(a.s)
		}},
		{"an ATX from unequal rounds proposes after a restart", func(c *trial) {
			a := c.atxV2(c.smesher(), live-1).merge(firstV2).split()
			c.sendATX(a.id())
			c.awaitATX(a.id())
			c.awaitRestart()
			a.s.nonce, a.s.ticks = a.VRFNonce, 3
			c.ballot(a.s, c.next()).setOf(0).gossip()
		}},
	}))
}

// choices show whose proposals a node takes into hare.
func choices() []testCase {
	after := func(prepare func(*trial) *smesher) func(*trial) {
		return func(c *trial) {
			s := prepare(c)
			c.awaitRestart()
			c.proposeAs(s)
		}
	}
	return scripts("story", []testCase{
		{"an ordinary identity proposes", after(func(c *trial) *smesher { return c.member(live) })},
		{"an identity with two ATXs in an epoch proposes", after(func(c *trial) *smesher {
			return c.fork(c.smesher(), live-1, live-1)
		})},
		{"an identity with two successors of an ATX proposes", after(func(c *trial) *smesher {
			return c.fork(c.member(live-2), live-2, live-1)
		})},
		{"an identity with two ballots in a layer proposes", after(func(c *trial) *smesher {
			return c.newcomer(firstLive + 3).plant().own(0).repeat(2).plant().s
		})},
		{"an identity whose proof came by gossip proposes", after(func(c *trial) *smesher {
			a := c.accusation()
			c.flush()
			c.announce(peer.TopicMalfeasance, a.bytes())
			return a.signers[0]
		})},
		{"an identity with two hare messages in a round proposes", after(func(c *trial) *smesher {
			return c.hare(c.next()).in(0, wire.Commit).repeated().announce().s
		})},
	})
}

func (c *trial) proposeAs(s *smesher) { c.chosen(c.ballot(s, c.next()).gossip()) }

func txStories() []testCase {
	return scripts("story", []testCase{{"a proposal smuggles a free transaction into the mempool", func(c *trial) {
		l, free := c.next(), c.tx(2, 0)
		// The other two make a mempool read the account's transactions from the database, in every layer.
		smuggler, costly := c.listing(l, free), c.listing(l, c.tx(3, 1<<40))
		smuggler.ignored()
		costly.ignored()
		c.pool(c.tx(1, 1))
		c.awaitRestart()
		c.enter(c.now() + 2)
		c.stored("tx", wire.HintTX, wire.Hash32(free.id()))
		c.whether("listed", func(n *node) bool { return c.observer.has(n.smesher.id, free.id()) })
	}}})
}
