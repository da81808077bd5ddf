package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// explain prints the progress of all nodes, and the votes on the blocks of the first layer that one of
// them has not verified.
func (w *network) explain() {
	var behind *node
	for _, n := range w.nodes {
		if !n.online() || n.running.engine.Load() == nil {
			continue
		}
		status, _ := n.running.status.Latest()
		w.t.Logf("%v: %+v, synced %t", n, n.running.engine.Load().Status(), status.Synced)
		if behind == nil || n.verified() < behind.verified() {
			behind = n
		}
	}
	if behind == nil {
		return
	}
	next := behind.verified() + 1
	for _, b := range must(behind.state.BlocksBetween(w.t.Context(), next, next)) {
		for layer := next + 1; layer <= w.layer; layer++ {
			w.t.Logf("votes of layer %v on block %v of layer %v:%s",
				layer, b.ID, next, behind.votes(layer, new(b.Vote())))
		}
	}
}

// votes describes the votes of a layer's ballots on a block, with the number of their slots.
func (n *node) votes(layer wire.LayerID, block *wire.Vote) string {
	var out strings.Builder
	for _, b := range n.ballots(layer) {
		fmt.Fprintf(&out, " %v %+d×%d", n.net.identities[b.SmesherID].host, n.vote(b, block), len(b.EligibilityProofs))
	}
	return out.String()
}

// vote returns 1 if a ballot supports a block, −1 if it does not, and 0 if it abstains.
func (n *node) vote(b *wire.Ballot, block *wire.Vote) int {
	base := n.ballot(b.Votes.Base)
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
