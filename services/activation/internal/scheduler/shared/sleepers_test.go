package shared

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock"
)

func TestSleepers_ShareOneTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sleepers Sleepers
		var timers atomic.Int64
		c := countingClock(&timers)
		at, ended := time.Now().Add(10*time.Second), make(chan error)
		first, cancel := context.WithCancel(t.Context())
		go func() { ended <- sleepers.Sleep(first, c, at) }()
		synctest.Wait()
		for range 100 {
			go func() { ended <- sleepers.Sleep(t.Context(), c, at) }()
		}
		synctest.Wait()
		cancel()
		require.ErrorIs(t, <-ended, context.Canceled)
		for range 100 {
			require.NoError(t, <-ended)
			require.WithinDuration(t, at, time.Now(), 0)
		}
		require.EqualValues(t, 1+10, timers.Load())
	})
}

// Each identity has a deadline for as long as a PoET's round lasts.
func TestSleepers_DeadlinesShareOneTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sleepers Sleepers
		var timers atomic.Int64
		c := countingClock(&timers)
		at := time.Now().Add(10 * time.Second)
		var contexts []context.Context
		for range 100 {
			ctx, cancel := sleepers.WithDeadline(t.Context(), c, at)
			defer cancel()
			contexts = append(contexts, ctx)
		}
		for _, ctx := range contexts {
			<-ctx.Done()
			require.Equal(t, context.DeadlineExceeded, context.Cause(ctx))
			require.WithinDuration(t, at, time.Now(), 0)
		}
		require.EqualValues(t, 10, timers.Load())

		late, cancel := sleepers.WithDeadline(t.Context(), c, at)
		defer cancel()
		require.Equal(t, context.DeadlineExceeded, context.Cause(late))
	})
}

func countingClock(timers *atomic.Int64) clock.Clock {
	return clock.Clock{Now: time.Now, Timer: func(d time.Duration) (<-chan time.Time, func()) {
		timers.Add(1)
		return time.After(d), func() {}
	}}
}
