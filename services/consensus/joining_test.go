package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (n *liveNet) setSynced(synced bool) {
	n.unsynced.Store(!synced)
	require.NoError(n.t, bus.Notify(n.gossip, contract.GossipChanged(), contract.None{}))
	n.await("the sync state", func() bool {
		r, err := bus.Request(n.ctx, n.gossip, contract.GossipIn(contract.TopicProposal), contract.PeerMessage{})
		return err == nil && synced == (r.Rule != "not_listening")
	})
}

// unsyncedIn starts a process that is not synced at the start of the first layer with ballots.
func unsyncedIn(t *testing.T) (*liveNet, *process, wire.LayerID) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	t.Cleanup(func() { n.end(p) })
	n.awaitLeader(p)
	n.setSynced(false)
	n.silence(2)
	n.move(n.start(n.genesis+1), p)
	n.await("the last duty", func() bool { return n.dutiesDone("old_proposals") > 0 })
	require.Zero(t, n.count(contract.TopicProposal))
	require.True(t, n.query("SELECT FROM consensus.attempts WHERE outcome = 'not_synced'"))
	return n, p, n.genesis + 1
}

func TestJoin_BeforeThePreround(t *testing.T) {
	n, p, layer := unsyncedIn(t)
	n.setSynced(true)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 1 })
	n.await("outcome", func() bool { return n.query("SELECT FROM consensus.attempts WHERE outcome = 'in_time'") })
	for i, after := range hareTimes {
		n.move(n.start(layer).Add(after), p)
		n.await("hare", func() bool { return n.count(contract.TopicHare3) > i })
	}
	n.awaitApplied(layer)
}

func TestJoin_AfterThePreround(t *testing.T) {
	n, p, layer := unsyncedIn(t)
	n.move(n.start(layer).Add(2*time.Second), p)
	n.setSynced(true)
	n.await("eligibilities", func() bool { return n.dutiesDone("eligibilities") > 0 })
	require.EqualValues(t, 1, n.dutiesDone("proposals"))
	n.through(layer+1, p)
}
