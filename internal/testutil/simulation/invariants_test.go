package simulation

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// maxLag is the number of layers after which a layer is verified in a network without faults.
const maxLag = 8

// dispute is what a node and the others do not agree on.
type dispute struct {
	node *node
	text string
}

func disputed(n *node, format string, args ...any) *dispute {
	return &dispute{n, fmt.Sprintf(format, args...)}
}

// dispute returns what the running nodes do not agree on at the end of a layer, or nil.
func (w *network) dispute() *dispute {
	var first *node
	for _, n := range w.nodes {
		if !n.online() {
			continue
		}
		if first == nil {
			first = n
		}
		if d := n.stalls(w.layer); d != nil {
			return d
		}
		if d := w.compare(first, n); d != nil {
			return d
		}
	}
	return nil
}

// stalls returns what is missing if a node does not follow the network.
func (n *node) stalls(layer wire.LayerID) *dispute {
	for _, i := range n.net.everyone {
		if layer >= i.faults.proven() && !n.index.Malicious(i.id) {
			return disputed(n, "identity %v signed two messages in a slot and is not malicious", i.id)
		}
	}
	verified, applied, last := max(n.tortoise.Verified(), n.net.genesis), n.db.ledger.last, n.lastBlock()
	switch {
	case verified+maxLag < layer:
		return disputed(n, "only layer %v is verified", verified)
	case applied+maxLag < layer:
		return disputed(n, "only layer %v is applied", applied)
	case last+maxLag < layer:
		return disputed(n, "no block since layer %v", last)
	}
	return nil
}

// compare returns a difference between the histories of two nodes, up to the last layer that both
// verified. In later layers, a node's own output of hare is a part of its hashes. The aggregated hash
// covers all layers before.
func (w *network) compare(a, b *node) *dispute {
	end := min(a.tortoise.Verified(), b.tortoise.Verified(), w.layer-wire.LayerID(w.params.Tortoise.Hdist)-1)
	for layer := max(w.genesis, end-min(end, maxLag)); layer <= end; layer++ {
		one, other := a.db.ledger.applied[layer], b.db.ledger.applied[layer]
		if one != other {
			return disputed(b, "layer %v has block %v and root %v, that of %v %v and %v",
				layer, other.block, other.root, a, one.block, one.root)
		}
		theirs, _ := a.db.aggregated(layer)
		if mine, _ := b.db.aggregated(layer); mine != theirs {
			return disputed(b, "layer %v has hash %v, that of %v %v", layer, mine, a, theirs)
		}
		// Both parts of a split network may certify a block.
		if x, y := a.db.certified(layer), b.db.certified(layer); layer > w.faulty && x != nil && y != nil &&
			x.Block != y.Block {
			return disputed(b, "layer %v has a certificate for block %v, that of %v for %v", layer, y.Block, a, x.Block)
		}
	}
	return nil
}

// lastBlock returns the highest layer that was applied with a block.
func (n *node) lastBlock() wire.LayerID {
	for layer := n.db.ledger.last; layer > n.net.genesis; layer-- {
		if !wire.IsZero(n.db.ledger.applied[layer].block) {
			return layer
		}
	}
	return n.net.genesis
}
