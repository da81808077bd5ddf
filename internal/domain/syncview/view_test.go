package syncview

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

func TestView_DoubtsAJumpBeforeGossipDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var jump time.Duration
		now := func() time.Time { return time.Now().Add(jump) }
		v := New(now)
		set := func(doubted bool) {
			v.Set(contract.GossipReply{Synced: !doubted, ClockDoubted: doubted, Time: now(), ClockTolerance: transit})
		}
		require.True(t, v.Status().ClockDoubted)
		set(false)
		time.Sleep(time.Hour)
		require.True(t, v.Status().Synced, "gossip is unavailable")

		jump = time.Hour
		require.False(t, v.Status().Synced)
		require.Equal(t, -time.Hour, v.Offset())
		require.Zero(t, time.Since(v.Now()))
		set(true)
		require.Zero(t, time.Since(v.Now()))

		confirmed := now().Add(time.Minute)
		time.AfterFunc(time.Minute-time.Millisecond, func() { set(false) })
		at, err := v.AwaitClock(t.Context())
		require.NoError(t, err)
		require.WithinDuration(t, confirmed, at, time.Second)

		v.Set(contract.GossipReply{Synced: true})
		jump = 2 * time.Hour
		require.True(t, v.Status().Synced, "no clocks are compared")
		require.Equal(t, now(), v.Now())
	})
}

// Consensus with a clock that is behind keeps the node from being synced, so the check must not depend on that.
func TestView_CheckClockBlamesOnlyAClockThatPeersContradict(t *testing.T) {
	v := New(func() time.Time { return time.Now().Add(-time.Minute) })
	v.Set(contract.GossipReply{Time: time.Now(), ClockTolerance: 10 * time.Second, ClockDoubted: true})
	require.NoError(t, v.CheckClock(), "it may be the clock of gossip that is wrong")
	v.Set(contract.GossipReply{Time: time.Now(), ClockTolerance: 10 * time.Second})
	require.Error(t, v.CheckClock())
	v.Set(contract.GossipReply{Time: time.Now().Add(-time.Minute), ClockTolerance: 10 * time.Second})
	require.NoError(t, v.CheckClock())
}
