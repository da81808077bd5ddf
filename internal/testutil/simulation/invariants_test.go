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
		if layer >= i.faults.proven() && !n.running.engine.Load().IsMalicious(i.id) {
			return disputed(n, "identity %v signed two messages in a slot and is not malicious", i.id)
		}
	}
	verified, applied, last := n.verified(), n.state.ledger.last, max(n.state.lastBlock(), n.net.genesis)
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
	end := min(a.verified(), b.verified(), w.layer-wire.LayerID(w.params.Tortoise.Hdist)-1)
	for layer := max(w.genesis, end-min(end, maxLag)); layer <= end; layer++ {
		one, other := a.state.ledger.applied[layer], b.state.ledger.applied[layer]
		if one != other {
			return disputed(b, "layer %v has block %v and root %v, but %v has %v and %v",
				layer, other.block, other.root, a, one.block, one.root)
		}
		if mine, theirs := b.aggregated(layer), a.aggregated(layer); mine != theirs {
			return disputed(b, "layer %v has hash %v, but %v has %v", layer, mine, a, theirs)
		}
		// Both parts of a split network may certify a block.
		if x, y := a.certified(layer), b.certified(layer); layer > w.faulty && x != nil && y != nil &&
			x.Block != y.Block {
			return disputed(b, "layer %v has a certificate for block %v, but %v has one for %v",
				layer, y.Block, a, x.Block)
		}
	}
	return nil
}
