package differential_test

import (
	"math"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// lure plants a ballot before its layer, and then proposes it. As the first one there, it is the base of the next
// layer's ballots. So each story that does this has its own layer.
func (b *ballot) lure() { b.unmarked().plant().gossip() }

// misplacedVote plants a base whose correction is a vote for and against the same block, which nodes reject.
func misplacedVote(c *trial) {
	c.awaitRestart()
	against, misplaced := c.newcomer(firstLive+3).unmarked(), c.oldBlock(0)
	against.Votes.Against, misplaced.LayerID = []wire.Vote{c.oldBlock(0)}, settled
	b := c.newcomer(c.next() + 10).on(against)
	b.Votes.Support = []wire.Vote{misplaced}
	b.foreign(1).unmarked().plant() // a good base in the next layer ends the harm
	b.lure()
	c.enter(b.Layer + 1)
	c.whether("proposes", func(n *node) bool {
		slots := n.smesher.slots(b.Layer+1, b.beacon, 0, n.smesher.slotsAmong(c.weight), 1)
		return len(slots) == 0 || c.observer.has(n.smesher.id, b.Layer+1)
	})
}

// chain returns the last of n ballots of an identity in the previous epoch. Each is a first ballot with another set,
// and builds on the one before.
func (c *trial) chain(n int) (last *ballot) {
	s := c.member(live - 1)
	for i := range n {
		b := c.ballot(s, firstLive-wire.LayerID(n-i)).repeat(i + 1).unmarked()
		b.EpochData.EligibilityCount = math.MaxUint32
		if i > 0 {
			b.on(last)
		}
		last = b
	}
	return last
}

// longChain offers a ballot whose dependencies are 300 deep. A base is earlier than its ballot, but a reference may be
// later, so the chain runs through the epoch four times.
func longChain(c *trial) {
	var last *ballot
	s := c.member(live - 1)
	for range 4 {
		next := c.member(live - 1)
		for l := wire.LayerID(firstLive - 75); l < firstLive; l++ {
			if l == firstLive-1 {
				s = next
			}
			b := c.ballot(s, l)
			if last != nil && last.Layer < l {
				b.on(last)
			} else if last != nil {
				b.refer(last)
			}
			last = b
		}
	}
	c.awaitRestart()
	last.offer()
	c.until(12*layerTime, c.serves(wire.HintBallot, last.hash())) // go-spacemesh takes 150 ms for each
	c.stored("ballot", wire.HintBallot, last.hash())
}

// flood makes the nodes fetch 350 sets that no valid ballot names.
func (c *trial) flood() {
	members := many(175, func(int) *smesher { return c.member(live) })
	for some := range slices.Chunk(members, 35) {
		l := c.params.Clock().LayerAt(time.Now().Add(layerTime / 2))
		var sets []wire.Hash32
		for i := range 2 * len(some) {
			b := c.ballot(some[i/2], l).repeat(1 + i%2).spoiled()
			c.enter(l)
			c.send(peer.TopicProposal, b.propose())
			sets = append(sets, b.EpochData.ActiveSetHash)
		}
		c.until(layerTime/2, c.serves(wire.HintActiveSet, sets...)) // a full queue would drop the next ones
	}
}

// outlastFlood plants a first ballot, and notes whether the nodes still serve its set after a flood and a restart.
func (b *ballot) outlastFlood() {
	c := b.plant().c
	c.store.withhold(b.EpochData.ActiveSetHash)
	c.flood()
	c.awaitRestart()
	c.stored("ballot", wire.HintBallot, b.hash())
	c.stored("set", wire.HintActiveSet, b.EpochData.ActiveSetHash)
}

func evictedBase(c *trial) {
	first := c.newcomer(firstLive + 3).plant()
	c.ballot(first.s, c.next()+4).repeat(2).unmarked().outlastFlood()
}

// evictedCommittee gives an identity that the first block rewards an earlier ballot, whose set adds a member to the
// committee (spec 05 §2.2).
func evictedCommittee(c *trial) {
	require.Less(c.t, c.now()+5, wire.LayerID(firstLive+confidence), "the network has started too slowly")
	s := c.smesher()
	s.units, s.ticks = c.minor.units, c.minor.ticks
	c.join(s, live)
	c.joined.Add(s.weight())
	c.ballot(c.minor, firstLive+1).declare(live, 2*s.weight(), c.minor.last(), s.last()).outlastFlood()
	l := max(c.next(), firstLive+confidence)
	for s.seats(l, 0).Count == 0 {
		l++
	}
	c.inSession(l)
	c.relayed("relayed", c.send(c.hareTopic(), c.hare(l).by(s).bytes()))
}

// weightlessProposal leads to a block with a reward of weight 0. The other proposal has many slots and no mesh hash,
// so that the block is not executed optimistically.
func weightlessProposal(c *trial) {
	c.awaitRestart()
	l := c.next() + 1
	s, other := c.lucky(l), c.newcomer(l)
	s.ticks = 0
	b := c.ballot(c.join(s, live), l).declare(live, c.weight, c.store.atxs[live-1]...)
	other.prove(12)
	other.announce()
	c.chosen(b.gossip())
	c.until(layerTime, c.applies(l))
	c.whether("applied", c.applies(l))
}

// votesAfterEquivocation has the majority vote for a block that hare has not decided. go-spacemesh counts these votes
// until it is restarted.
func votesAfterEquivocation(c *trial) {
	s := c.honest[0]
	c.hare(c.next()+1).by(s).in(0, wire.Commit).repeated().announce()
	c.until(patience, c.serves(wire.HintMalfeasance, wire.Hash32(s.id)))
	c.malicious(s)
	c.blocks = append(c.blocks, c.block(genesis+1, c.minor).vote())
	var last *ballot
	for l, end := wire.LayerID(genesis+2), c.next()+2; l < end; l++ {
		b := c.ballot(s, l)
		b.EligibilityProofs = s.slots(l, b.beacon, 0, b.EpochData.EligibilityCount, math.MaxInt)
		if last != nil {
			b.on(last)
		}
		last = b
	}
	c.stored("ballot", wire.HintBallot, last.plant().hash())
	c.root(genesis + 1)
}
