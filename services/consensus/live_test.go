package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func liveParams() network.Params {
	p := network.Standalone()
	p.Genesis.Time = time.Unix(1_700_000_000, 0)
	return p
}

// hareTimes are the offsets in a layer at which a single identity sends hare messages.
var hareTimes = []time.Duration{
	1000 * time.Millisecond, 1200 * time.Millisecond, 1500 * time.Millisecond, 1600 * time.Millisecond,
	1900 * time.Millisecond, 2200 * time.Millisecond, 2300 * time.Millisecond,
}

// through runs a layer of a network with one identity: a proposal, hare's messages, a
// certificate.
func (n *liveNet) through(layer wire.LayerID, p *process) {
	n.t.Helper()
	proposals := n.count(contract.TopicProposal)
	n.move(n.start(layer), p)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == proposals+1 })
	n.agree(layer, p)
}

// agree runs a layer from hare's preround to its certificate.
func (n *liveNet) agree(layer wire.LayerID, p *process) {
	n.t.Helper()
	start, hare := n.start(layer), n.count(contract.TopicHare3)
	for i, after := range hareTimes {
		n.move(start.Add(after), p)
		n.await("hare", func() bool { return n.count(contract.TopicHare3) >= hare+i+1 })
	}
	n.await("certificate", func() bool {
		return n.query("SELECT FROM consensus.certificates WHERE layer = $1 AND blob IS NOT NULL AND valid",
			int64(layer))
	})
}

// awaitApplied waits for a layer's block in the state.
func (n *liveNet) awaitApplied(layer wire.LayerID) {
	n.t.Helper()
	n.await("block", func() bool {
		return n.query("SELECT FROM state.layers WHERE layer = $1 AND applied_block <> $2", int64(layer),
			make([]byte, 20))
	})
}

// move sets the clock, stopping whenever the beacon protocol sends.
func (n *liveNet) move(to time.Time, p *process) {
	n.t.Helper()
	for {
		at := n.nextBeacon()
		if at.After(to) {
			break
		}
		n.clock.Set(at)
		p.Notify()
		n.awaitBeacon(at)
	}
	n.clock.Set(to)
	p.Notify()
}

// beaconTimes are the offsets in an epoch at which a single identity sends beacon
// messages, with their topics.
var beaconTimes = []struct {
	after time.Duration
	topic contract.GossipTopic
}{
	{0, contract.TopicBeaconProposal}, {2 * time.Second, contract.TopicBeaconFirstVotes},
	{12 * time.Second, contract.TopicBeaconFollowVotes}, {14 * time.Second, contract.TopicWeakCoin},
	{16 * time.Second, contract.TopicBeaconFollowVotes}, {18 * time.Second, contract.TopicWeakCoin},
	{20 * time.Second, contract.TopicBeaconFollowVotes}, {22 * time.Second, contract.TopicWeakCoin},
	{24 * time.Second, ""},
}

// nextBeacon is the first of those times after now.
func (n *liveNet) nextBeacon() time.Time {
	now := n.clock.Now()
	for epoch := n.params.Epoch(n.genesis) + 1; ; epoch++ {
		for _, m := range beaconTimes {
			if at := n.start(n.params.FirstLayer(epoch)).Add(m.after); at.After(now) {
				return at
			}
		}
	}
}

func (n *liveNet) awaitBeacon(at time.Time) {
	n.t.Helper()
	want := make(map[contract.GossipTopic]int)
	for _, m := range beaconTimes {
		want[m.topic] = n.before[m.topic]
	}
	var made wire.EpochID
	for epoch := n.params.Epoch(n.genesis) + 1; ; epoch++ {
		start := n.start(n.params.FirstLayer(epoch))
		if start.After(at) {
			break
		}
		for _, m := range beaconTimes {
			if !start.Add(m.after).After(at) && epoch > n.silent {
				want[m.topic]++
				if m.topic == "" {
					made = epoch + 1
				}
			}
		}
	}
	for topic, count := range want {
		if topic != "" {
			n.await(string(topic), func() bool { return n.count(topic) >= count })
		}
	}
	if made > 0 {
		n.await("beacon", func() bool {
			return n.query("SELECT FROM consensus.beacons WHERE epoch = $1", int64(made))
		})
	}
}

// A network of one identity runs from the first layers with weight until after the end of
// an epoch.
func TestLive_FirstEpoch(t *testing.T) {
	needs.Time(t)
	n := newLiveNet(t, liveParams(), 1)
	for target := wire.EpochID(2); target < 5; target++ {
		n.activate(target)
	}
	p := n.run("a")
	n.awaitLeader(p)
	first := n.genesis + 1
	last := first + wire.LayerID(n.params.LayersPerEpoch) + 1
	for layer := first; layer <= last; layer++ {
		n.through(layer, p)
		n.awaitApplied(layer)
	}
	status, err := bus.Request(t.Context(), n.node, contract.ConsensusStatus(), contract.None{})
	require.NoError(t, err)
	require.Equal(t, last, status.Current)
	require.GreaterOrEqual(t, status.Verified, last-3)
	n.mu.Lock()
	defer n.mu.Unlock()
	require.Zero(t, n.refused)
	var proposalEvents int
	const count = "SELECT count(*) FROM events.feed WHERE position('proposal' IN encode(body, 'escape')) > 0"
	require.NoError(t, n.rows.QueryRow(t.Context(), count).Scan(&proposalEvents))
	require.Positive(t, proposalEvents)
	n.end(p)
}

// Hare may run beyond its layer. When it fails, the layer does not wait for the start of another.
func TestLive_ProcessesLayerWhenHareFails(t *testing.T) {
	params := voterParams()
	params.Hare3.RoundDuration = time.Second
	n := newLiveNet(t, params, 0)
	layer := n.genesis + 2
	n.clock.Set(n.start(layer).Add(-time.Second))
	p := n.run("a")
	defer n.end(p)
	n.awaitLeader(p)
	for i := range wire.LayerID(2) {
		n.clock.Set(n.start(layer + i))
		n.await("the last duty", func() bool { return n.dutiesDone("old_proposals") > uint64(i) })
	}
	n.clock.Set(n.start(layer + 2).Add(-time.Second))
	p.Notify()
	n.await("processing", func() bool {
		return n.query("SELECT FROM consensus.layers WHERE layer = $1 AND processed", int64(layer))
	})
}

// dutiesDone returns how often the last process has done a duty.
func (n *liveNet) dutiesDone(duty string) uint64 {
	families, err := n.registry.Gather()
	require.NoError(n.t, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "smeshery_consensus_duty_seconds" && m.GetLabel()[0].GetValue() == duty {
				return m.GetHistogram().GetSampleCount()
			}
		}
	}
	return 0
}

// awaitLeader waits until a process leads.
func (n *liveNet) awaitLeader(p *process) {
	n.t.Helper()
	n.await("leader", p.Leading)
	require.NoError(n.t, p.Ready())
}

// A second process takes over from one that dies in the middle of a layer, and the first
// returns as the standby of the second. Before the preround, that costs no layer.
func TestLeader_StandbyTakesOver(t *testing.T) {
	needs.Time(t)
	n := newLiveNet(t, liveParams(), 1)
	for target := wire.EpochID(2); target < 5; target++ {
		n.activate(target)
	}
	a := n.run("a")
	n.awaitLeader(a)
	b := n.run("b")
	n.await("standby", func() bool { return b.Ready() == nil })
	first := n.genesis + 1
	n.through(first, a)
	n.through(first+1, a)

	n.move(n.start(first+2), a)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 3 })
	n.crash(a)
	n.silence(2) // its beacon died with the first process
	n.awaitLeader(b)
	n.await("the last duty", func() bool { return n.dutiesDone("old_proposals") > 0 })
	n.agree(first+2, b)
	n.awaitRewards(first+2, 1)
	// Otherwise the repeat may be taken for the proposal of the next layer.
	n.await("the proposal again", func() bool { return n.count(contract.TopicProposal) > 3 })
	for layer := first + 3; layer < first+wire.LayerID(n.params.LayersPerEpoch)+3; layer++ {
		n.through(layer, b)
		n.awaitApplied(layer)
	}

	a = n.run("a")
	n.await("standby", func() bool { return a.Ready() == nil })
	n.handOver(b)
	n.silence(3)
	n.awaitLeader(a)
	next := n.params.Epoch(n.genesis) + 2
	n.through(n.params.FirstLayer(next)+3, a)
	n.through(n.params.FirstLayer(next)+4, a)
	n.awaitApplied(n.params.FirstLayer(next) + 4)
	require.Zero(t, n.refused)
	n.end(a)
}

// A standby loads the ATXs before it leads, and does not load them again.
func TestLeader_StandbyHasTheATXs(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	a := n.run("a")
	n.awaitLeader(a)
	b := n.run("b")
	defer n.end(b)
	n.await("ATXs in the standby", func() bool { return n.works("load_atxs") > 0 })
	n.await("standby", func() bool { return b.Ready() == nil })
	n.handOver(a)
	n.awaitLeader(b)
	require.Equal(t, 1, n.works("load_atxs"))
	n.through(n.genesis+1, b)
	n.awaitApplied(n.genesis + 1)
}

// A process that becomes the leader after the start of a layer, and before its preround, proposes in it.
func TestLeader_JoinsBeforeThePreround(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	n.silence(2)
	layer := n.genesis + 1
	n.clock.Set(n.start(layer).Add(n.params.Preround(layer) / 2))
	p := n.run("a")
	defer n.end(p)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 1 })
	n.agree(layer, p)
	n.awaitRewards(layer, 1)
}

// The old leader may have ended between storing and publishing its proposal, so the new one publishes it.
func TestLeader_PublishesStoredProposal(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	n.silence(2)
	layer := n.genesis + 1
	n.clock.Set(n.start(layer).Add(n.params.Preround(layer) / 2))
	p := n.run("a")
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 1 })
	n.end(p)
	p = n.run("b")
	defer n.end(p)
	n.await("the proposal again", func() bool { return n.count(contract.TopicProposal) == 2 })
	n.mu.Lock()
	defer n.mu.Unlock()
	require.Equal(t, n.bodies[contract.TopicProposal][0], n.bodies[contract.TopicProposal][1])
}

// What was built before a restart is not built again.
func TestRestart_InALayer(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	n.awaitLeader(p)
	first := n.genesis + 1
	n.through(first, p)
	n.move(n.start(first+1), p)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 2 })
	n.end(p)
	n.silence(2)
	// The clock is set back to before the layer, and the process starts again.
	n.clock.Set(n.start(first + 1).Add(-time.Second))
	p = n.run("a")
	n.awaitLeader(p)
	n.move(n.start(first+1), p)
	for layer := first + 2; layer < first+6; layer++ {
		n.through(layer, p)
	}
	n.awaitApplied(first + 5)
	require.Equal(t, 6, n.count(contract.TopicProposal))
	require.Zero(t, n.refused)
	n.end(p)
}

// TestRestart_AfterEveryLayer stops the process before there is any ballot, after each
// layer from then on, and for some layers at the end. Layers have blocks all the same, and
// none is reverted.
func TestRestart_AfterEveryLayer(t *testing.T) {
	needs.Time(t)
	n := newLiveNet(t, liveParams(), 1)
	n.clock.Set(n.start(1))
	p := n.run("a")
	n.awaitLeader(p)
	n.end(p)
	for target := wire.EpochID(2); target < 5; target++ {
		n.activate(target)
	}
	n.clock.Set(n.start(n.genesis).Add(n.params.LayerDuration / 2))
	restart := func(after wire.LayerID) {
		n.silence(n.params.Epoch(after)) // its beacon ends with the process
		p = n.run("a")
		n.awaitLeader(p)
		n.await("the clock's layer", func() bool { return p.Degraded() == nil })
	}
	restart(0)
	first := n.genesis + 1
	last := first + wire.LayerID(n.params.LayersPerEpoch) + 1
	for layer := first; layer <= last; layer++ {
		n.through(layer, p)
		n.awaitApplied(layer)
		n.end(p)
		restart(layer)
	}
	n.end(p)
	woke := last + 5
	n.clock.Set(n.start(woke).Add(-time.Second))
	restart(woke - 1)
	for layer := woke; layer < woke+3; layer++ {
		n.through(layer, p)
	}
	n.awaitApplied(woke + 2)
	require.Zero(t, n.refused)
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	require.Empty(t, n.reverted)
	n.end(p)
}

// In the next layer a leader detects that another client reverted the state, and has all
// layers applied again.
func TestState_RevertedByAnotherClient(t *testing.T) {
	needs.Time(t)
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p := n.run("a")
	n.awaitLeader(p)
	first := n.genesis + 1
	for layer := first; layer < first+4; layer++ {
		n.through(layer, p)
		n.awaitApplied(layer)
	}
	n.exec("DELETE FROM state.layers WHERE layer > $1", int64(first))
	n.through(first+4, p)
	for layer := first + 1; layer <= first+4; layer++ {
		n.awaitApplied(layer)
	}
	require.NoError(t, p.Degraded())
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	require.Empty(t, n.reverted)
	n.end(p)
}

// A leader that hangs is degraded, its standby is not.
func TestDegraded_BehindTheClock(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	n.activate(2)
	leader := n.run("a")
	n.awaitLeader(leader)
	standby := n.run("b")
	n.await("standby", func() bool { return standby.Ready() == nil })
	first := n.genesis + 1
	n.through(first, leader)
	n.await("processing", func() bool {
		return n.query("SELECT FROM consensus.layers WHERE layer = $1 AND processed", int64(first))
	})
	require.NoError(t, leader.Degraded())
	n.clock.Hang(20 * n.params.LayerDuration)
	require.ErrorContains(t, leader.Degraded(), "behind the clock: layer 20 of 40 is processed")
	require.NoError(t, standby.Degraded())
	n.end(standby)
	n.end(leader)
}
