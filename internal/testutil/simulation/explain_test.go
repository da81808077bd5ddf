package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// explain prints the tortoise's state of all nodes, and the votes on the blocks of the first layer that
// one of them has not verified.
func (w *network) explain() {
	var behind *node
	for _, n := range w.nodes {
		if !n.online() {
			continue
		}
		next := n.tortoise.Verified() + 1
		w.t.Logf("%v: %+v, next %+v", n, n.tortoise.Status(), n.tortoise.Results(next, next))
		if behind == nil || next <= behind.tortoise.Verified() {
			behind = n
		}
	}
	if behind == nil {
		return
	}
	next := behind.tortoise.Verified() + 1
	for _, r := range behind.tortoise.Results(next, next) {
		for _, b := range r.Blocks {
			for layer := r.Layer + 1; layer <= w.layer; layer++ {
				w.t.Logf("votes of layer %v on block %v of layer %v:%s",
					layer, b.Header.ID, r.Layer, behind.votes(layer, &b.Header))
			}
		}
	}
}

// votes describes the votes of a layer's ballots on a block, with the number of their slots.
func (n *node) votes(layer wire.LayerID, block *wire.Vote) string {
	var out strings.Builder
	for _, b := range n.db.voted[layer] {
		fmt.Fprintf(&out, " %v %+d×%d", n.net.host(b.SmesherID), n.vote(b, block), len(b.EligibilityProofs))
	}
	return out.String()
}

// vote returns 1 if a ballot supports a block, −1 if it does not, and 0 if it abstains.
func (n *node) vote(b *wire.Ballot, block *wire.Vote) int {
	base := n.db.ballots[b.Votes.Base]
	switch {
	case slices.Contains(b.Votes.Support, *block):
		return 1
	case slices.Contains(b.Votes.Abstain, block.LayerID):
		return 0
	case slices.Contains(b.Votes.Against, *block), base == nil, base.Layer <= block.LayerID:
		return -1
	}
	return n.vote(base, block)
}
