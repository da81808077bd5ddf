package clock_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
)

func TestTimer_EveryHasRunWhenTheClockReturns(t *testing.T) {
	m := clocktest.At(seconds(0))
	rounds := make(chan int64, 100)
	loop, ctx := actor.NewGroup(t.Context())
	loop.Spawn(func() {
		for range m.Clock().Timer.Every(ctx, 3*time.Second) {
			rounds <- m.Now().Unix()
		}
	})
	require.Zero(t, <-rounds, "the first round runs at once")
	done := func() (times []int64) {
		for len(rounds) > 0 {
			times = append(times, <-rounds)
		}
		return times
	}

	m.Elapse(10 * time.Second)
	require.Equal(t, []int64{3, 6, 9}, done())
	m.Advance(10 * time.Second)
	require.Equal(t, []int64{20}, done())
	loop.Stop()
	m.Elapse(time.Hour)
	require.Empty(t, done())
}
