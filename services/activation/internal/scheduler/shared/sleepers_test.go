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
		c := clock.Clock{Now: time.Now, Timer: func(d time.Duration) (<-chan time.Time, func()) {
			timers.Add(1)
			return time.After(d), func() {}
		}}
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
