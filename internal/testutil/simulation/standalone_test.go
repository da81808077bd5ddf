package simulation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	params "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A standalone network keeps what it has applied (docs/design/consensus.md), also if its votes stop for 20 layers, and
// the weight that the tortoise expects then grows so much that no margin counts any more.
func TestStandalone_RetainsBlocksWhenManyIdentitiesJoinAfterAPause(t *testing.T) {
	needs.Time(t)
	for name, c := range map[string]struct {
		last wire.LayerID // with ballots
		idle int          // layers of the pause in which the node runs
	}{
		"running, from the start of an epoch": {23, 20},
		"running, from the end of an epoch":   {29, 20},
		"stopped":                             {27, 0},
		"running, then stopped":               {35, 10},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := params.Standalone()
			p.LayerAverageSize = 10
			inNetwork(t, 1, p, func(w *network) {
				w.standalone, w.wallets = true, []*wallet{newWallet(1)}
				n := w.addNode(0)
				n.addIdentity(1)
				w.found(w.nodes)
				w.pass(int(c.last - w.genesis))
				require.NotNil(w.t, n.certified(c.last))
				w.do(func() { n.identities = nil })
				w.pass(c.idle)
				w.do(n.running.crash)
				w.pass(21 - c.idle)
				w.do(func() {
					for range 20 {
						n.addIdentity(2)
					}
					n.start()
				})
				w.pass(50)
				w.check(len(n.state.reverted) == 0, n, "blocks %v were reverted", n.state.reverted)
				w.check(n.state.lastBlock() == w.layer, n, "no block since layer %v", n.state.lastBlock())
				w.report()
			})
		})
	}
}
