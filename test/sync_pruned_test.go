package test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// A node prunes while it syncs, and starts again without the old ballots. A second node syncs beside it: it is refused
// the old lists, takes them from the other peer, and has no reason for a ban.
func TestSync_BesidePrunedNode(t *testing.T) {
	_, err := program() // the history ages while it is built
	require.NoError(t, err)
	h := newHistory(t, *syncEpochs, *syncIdentities)
	origin, _ := h.serve(&peertest.Peer{Unlimited: true})
	window := "--tortoise-window-size=16"
	pruned := h.joinWith([]string{window, "--retain-epochs=3", "--db-prune-interval=1s"}, origin)
	pruned.sync("with retention")
	pruned.awaitLog(0, "ATX bodies pruned")
	pruned.awaitLog(0, "ballots pruned")
	pruned.interrupt()
	pruned.start()
	pruned.sync("after a restart")

	second := h.joinWith([]string{window}, origin, pruned.address)
	second.sync("beside a pruned node")
	require.Positive(t, pruned.metric(`smeshery_gossip_requests_served_total\{outcome="refused".*\}`))
	require.Zero(t, second.metric(`smeshery_gossip_banned_peers_total`))
}
