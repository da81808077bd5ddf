package multinode

import (
	"flag"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var syncLies = flag.String("sync-lies", "^false ATX ids$", "`pattern` of the lies of TestSync_BesideLiar")

// A node syncs from four peers over libp2p, of which one lies, and bans that one. With -v it prints the time in
// proportion to that with four honest peers. The history has no layer hashes and no certificates to lie about.
func TestSync_BesideLiar(t *testing.T) {
	needs.Suite(t)
	harness.Program(t) // the history ages while it is built
	h := newHistory(t, *syncEpochs, *syncIdentities)
	var honest []string
	for range 4 {
		address, _ := h.serve(&peertest.Peer{Unlimited: true})
		honest = append(honest, address)
	}
	n := h.join(honest...)
	usual := n.sync("from four honest peers")
	t.Logf("%.0f MB resident", n.Metric(`process_resident_memory_bytes`)/1e6)
	require.Zero(t, n.Metric(`smeshery_gossip_banned_peers_total`))
	n.Kill()
	for _, lie := range append(peertest.Lies(), *peertest.Endless()) {
		if !regexp.MustCompile(*syncLies).MatchString(lie.Name) {
			continue
		}
		liar, stop := h.serve(&peertest.Peer{Lie: &lie, Unlimited: true})
		n := h.join(append(honest[:3:3], liar)...)
		took := n.sync(lie.Name)
		t.Logf("%s: %.2f times as long, %.0f MB resident", lie.Name, float64(took)/float64(usual),
			n.Metric(`process_resident_memory_bytes`)/1e6)
		if lie.Provable {
			require.Eventually(t, func() bool { return n.Metric(`smeshery_gossip_banned_peers_total`) > 0 },
				2*time.Minute, 100*time.Millisecond, lie.Name)
			// Not require.Never, whose last call of the condition can run after it has returned and the node has ended.
			for second, i := time.Tick(time.Second), 0; i < 2; i++ {
				<-second
				require.LessOrEqual(t, n.Metric(`smeshery_gossip_peers`), 3.0, "the liar has returned")
			}
		}
		require.GreaterOrEqual(t, n.Metric(`smeshery_gossip_peers`), 3.0)
		n.Kill()
		stop()
	}
}
