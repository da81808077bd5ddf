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
