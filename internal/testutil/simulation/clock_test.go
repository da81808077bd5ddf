package simulation

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A node whose clock was ahead follows the network again, long before the time that the clock had shown.
func TestClock_NodeRecoversFromTheFuture(t *testing.T) {
	for name, c := range map[string]struct{ before, after, unchecked bool }{
		"jump and jump back":  {},
		"start and jump back": {before: true},
		"damaged database":    {before: true, after: true, unchecked: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inNetwork(t, 1, networkParams(), func(w *network) {
				w.wallets = []*wallet{newWallet(1)}
				for range 2 {
					w.addNode(0).addIdentity(6)
				}
				n := w.addNode(0)
				set := func(ahead time.Duration, restart bool) {
					if restart {
						w.do(n.running.crash)
						defer w.do(n.start)
					}
					n.ahead.Store(int64(ahead))
					n.unchecked.Store(c.unchecked && ahead > 0)
				}
				w.found(w.nodes)
				w.agree(5)
				set(2*time.Hour, c.before)
				w.pass(3)
				status, _ := n.running.status.Latest()
				require.Equal(w.t, c.unchecked, status.Synced)
				require.Equal(w.t, c.unchecked, must(n.tables.LastProcessed(w.t.Context())) > w.layer)
				set(0, c.after)
				w.pass(4)
				w.agree(3) // not into the next epoch, whose beacon was made while the node was not synced
				status, _ = n.running.status.Latest()
				require.True(w.t, status.Synced && status.Listed)
				require.Equal(w.t, w.nodes[0].state.lastBlock(), n.state.lastBlock(), "it takes part in hare")
				require.Empty(w.t, n.state.reverted)
			})
		})
	}
}
