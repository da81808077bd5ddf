package sharding

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// heartbeat returns the shard of a member that is not stalled.
func heartbeat(t *testing.T, m *Member, keys []wire.NodeID, able bool) ([]wire.NodeID, error) {
	condition := Unable
	if able {
		condition = Able
	}
	renew(t, m)
	assigned, err := m.Announce(t.Context(), keys, condition)
	return assigned.Identities, err
}

const (
	interval = ttl / 5
	patience = 4 * interval
	window   = PatiencesInWindow * patience
)

// process is a member whose identities are stalled while it has some, and its PoET is out of reach.
type process struct {
	*Member
	stall      Stall
	stalledFor time.Duration
	holds      int
}

// runWindow has two processes share identities for a window, and returns how many the first one has held, without
// repetitions. reachesPoet gets the number of a process, and the time since the window began.
func runWindow(t *testing.T, identities int, reachesPoet func(int, time.Duration) bool) (held []int) {
	database, clock := newDatabase(t)
	keys := make([]wire.NodeID, identities)
	for i := range keys {
		keys[i] = wire.NodeID{byte(i)}
	}
	var processes [2]process
	for i := range processes {
		processes[i].Member = newMember(database, fmt.Sprint("process ", i), 0)
		processes[i].stall.Patience = patience
		_, err := heartbeat(t, processes[i].Member, keys, true)
		require.NoError(t, err)
	}
	for elapsed := time.Duration(0); elapsed < window; elapsed += interval {
		clock.Advance(interval)
		now := time.Unix(1_700_000_000, 0).Add(elapsed)
		for i := range processes {
			p := &processes[i]
			p.stalledFor += interval
			if p.holds == 0 || reachesPoet(i, elapsed) {
				p.stalledFor = 0
			}
			condition := p.stall.Condition(now, p.stalledFor)
			renew(t, p.Member)
			assigned, err := p.Announce(t.Context(), keys, condition)
			require.NoError(t, err)
			p.stall.Compare(now, condition, assigned.HasSuccessor)
			p.holds = len(assigned.Identities)
		}
		if len(held) == 0 || held[len(held)-1] != processes[0].holds {
			held = append(held, processes[0].holds)
		}
	}
	return held
}

func TestStall_IdentitiesMoveOnlyToAProcessThatDoesBetter(t *testing.T) {
	const identities = 20
	share := runWindow(t, identities, func(int, time.Duration) bool { return true })[0]
	require.NotContains(t, []int{0, identities}, share)
	for name, c := range map[string]struct {
		reachesPoet func(process int, at time.Duration) bool
		held        []int
	}{
		"the first has no uplink":  {func(p int, _ time.Duration) bool { return p == 1 }, []int{share, 0}},
		"the second has no uplink": {func(p int, _ time.Duration) bool { return p == 0 }, []int{share, identities}},
		"the PoET is down":         {func(int, time.Duration) bool { return false }, []int{share}},
		"the PoET returns, and the first retries later": {func(p int, at time.Duration) bool {
			return at > window/2+time.Duration(1-p)*patience/2
		}, []int{share}},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.held, runWindow(t, identities, c.reachesPoet)) })
	}
}

func TestStall_AnIdleProcessGetsOneChance(t *testing.T) {
	held := runWindow(t, 1, func(int, time.Duration) bool { return false })
	require.Len(t, held, 2)
}

func TestStall_EachYieldLastsTwiceAsLong(t *testing.T) {
	stall := Stall{Patience: patience}
	now := time.Unix(1_700_000_000, 0)
	for _, windows := range []time.Duration{1, 2, 4} {
		require.False(t, stall.Compare(now, Stalled, true))
		now = now.Add(patience)
		require.True(t, stall.Compare(now, Stalled, true))
		require.False(t, stall.Compare(now, Unable, true))
		now = now.Add(windows * window)
		require.Equal(t, Unable, stall.Condition(now.Add(-time.Second), 0))
		require.Equal(t, Able, stall.Condition(now, 0))
	}
}
