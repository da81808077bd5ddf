package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
)

func TestLeader_YieldsWhenItsWorkIsOverdue(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	leader := n.run("a")
	defer n.end(leader)
	n.awaitLeader(leader)
	standby := n.run("b")
	defer n.end(standby)
	n.await("standby", func() bool { return standby.Ready() == nil })
	n.leases.Elapse(2 * lease.DefaultTTL)
	require.True(t, leader.Leading())

	end := leader.conn.Work().Begin("a step that hangs", -time.Minute)
	defer end()
	n.leases.Elapse(lease.DefaultTTL)
	n.awaitLeader(standby)
	n.await("the first leader has ended", func() bool { return !leader.Leading() })
	n.through(n.genesis+1, standby)
	n.awaitApplied(n.genesis + 1)
}

func TestTurnout_LocalIdentitiesCountOnNeitherSide(t *testing.T) {
	const weight = 100 // of an ATX of liveNet
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	defer n.end(p)
	n.awaitLeader(p)
	layer := n.genesis + 1
	n.through(layer, p)
	turnout := func() contract.TurnoutReply {
		reply, err := bus.Request(t.Context(), n.gossip, contract.Turnout(),
			contract.TurnoutRequest{First: layer, Last: layer})
		require.NoError(t, err)
		return reply
	}
	expected := float64(weight) / float64(n.params.LayersPerEpoch)

	ofAnotherNode := turnout() // no activation has announced the key yet
	require.Equal(t, []float64{0, expected}, []float64{ofAnotherNode.Local, ofAnotherNode.Others})
	require.Len(t, ofAnotherNode.Ballots, 1)
	require.InEpsilon(t, expected, ofAnotherNode.Ballots[0].Weight, 0.75)

	for id := range n.seeds {
		n.exec("INSERT INTO activation.members VALUES ($1, clock.now() + interval '1 hour')", id[:])
	}
	require.Equal(t, contract.TurnoutReply{Local: expected}, turnout())
}
