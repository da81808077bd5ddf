package multinode

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A node prunes while it syncs, and starts again without the old ballots. A second node syncs beside it: it is refused
// the old lists, takes them from the other peer, and has no reason for a ban.
func TestSync_BesidePrunedNode(t *testing.T) {
	needs.Suite(t)
	harness.Program(t) // the history ages while it is built
	h := newHistory(t, *syncEpochs, *syncIdentities)
	origin, _ := h.serve(&peertest.Peer{Unlimited: true})
	window := "--tortoise-window-size=16"
	pruned := h.joinWith([]string{window, "--retain-epochs=3", "--db-prune-interval=1s"}, origin)
	pruned.sync("with retention")
	pruned.AwaitLog(0, "ATX bodies pruned")
	pruned.AwaitLog(0, "ballots pruned")
	pruned.Interrupt()
	pruned.Start()
	pruned.sync("after a restart")

	second := h.joinWith([]string{window}, origin, pruned.address)
	second.sync("beside a pruned node")
	require.Positive(t, pruned.Metric(`smeshery_gossip_requests_served_total\{outcome="refused".*\}`))
	require.Zero(t, second.Metric(`smeshery_gossip_banned_peers_total`))
}
