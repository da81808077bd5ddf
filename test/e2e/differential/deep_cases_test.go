package differential_test

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// deepChain offers a ballot that depends on 900 others, as its base or as its reference.
func deepChain(c *trial) {
	const identities, layers = 12, 75
	var last *ballot
	s := c.member(live - 1)
	for range identities {
		next := c.member(live - 1)
		for l := wire.LayerID(firstLive - layers); l < firstLive; l++ {
			if l == firstLive-1 { // the next identity refers to this ballot from an earlier layer
				s = next
			}
			b := c.ballot(s, l)
			switch {
			case last == nil:
			case last.Layer < l:
				b.on(last)
			default:
				b.refer(last)
			}
			last = b
		}
	}
	c.awaitRestart()
	last.offer()
	c.until(25*layerTime, c.serves(wire.HintBallot, last.hash()))
	c.stored("ballot", wire.HintBallot, last.hash())
}

// prunedPredecessor sends an ATX that conflicts with one of the history. Only those are ever pruned, and none that a
// case sends later. The other nodes get it from the pruned node, which lacks the body for a proof of malfeasance.
func prunedPredecessor(c *trial) {
	s := new(*c.minor)
	s.chain = slices.Clone(s.chain[:1])
	s.atx = maps.Clone(s.atx)
	c.awaitRestart()
	id := c.activate(s, live+1)
	first := c.targets[0] // of go-spacemesh, which prunes nothing
	if i := slices.IndexFunc(c.targets, func(n *node) bool { return n.name == "pruned" }); i >= 0 {
		first = c.targets[i]
	}
	c.sender.Publish(first.id, peer.TopicATX, c.store.get(wire.Hash32(id)))
	c.awaitATX(id)
	c.weighed(id)
	c.malicious(s)
}
