package clock_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
)

func seconds(n int64) time.Time { return time.Unix(n, 0) }

func TestClock_WakesThoseThatAreDue(t *testing.T) {
	m := clocktest.At(seconds(0))
	c := m.Clock()
	ctx, stop := context.WithCancelCause(t.Context())
	woken := make(chan int64, 100)
	for i := range int64(100) {
		go func() {
			if c.Sleep(ctx, seconds(i+1)) == nil {
				woken <- i + 1
			}
		}()
	}
	require.NoError(t, c.Sleep(ctx, seconds(0)))
	require.Empty(t, woken)
	m.Set(seconds(50))
	for range 50 {
		require.LessOrEqual(t, <-woken, int64(50))
	}
	m.Set(seconds(1000))
	for range 50 {
		require.Greater(t, <-woken, int64(50))
	}
	stop(context.DeadlineExceeded)
	require.ErrorIs(t, c.Sleep(ctx, seconds(5000)), context.DeadlineExceeded)
}

func TestClock_Deadlines(t *testing.T) {
	m := clocktest.At(seconds(100))
	c := m.Clock()
	until, cancel := c.WithDeadline(t.Context(), seconds(200))
	defer cancel()
	past, cancel := c.WithDeadline(t.Context(), seconds(100))
	defer cancel()
	require.ErrorIs(t, context.Cause(past), context.DeadlineExceeded)
	given, cancel := c.WithDeadline(t.Context(), seconds(300))
	cancel()
	require.ErrorIs(t, context.Cause(given), context.Canceled)
	require.NoError(t, until.Err())
	m.Set(seconds(200))
	<-until.Done()
	require.ErrorIs(t, context.Cause(until), context.DeadlineExceeded)
}

// A wait follows a clock that is set back, and one that advanced while its timer stood
// still.
func TestClock_IsSet(t *testing.T) {
	m := clocktest.At(seconds(90))
	c := m.Clock()
	until, cancel := c.WithDeadline(t.Context(), seconds(100))
	defer cancel()
	m.Set(seconds(10))
	m.Set(seconds(92)) // rechecked, and 8 s are left
	require.NoError(t, until.Err())
	m.Hang(time.Hour)
	require.NoError(t, c.Sleep(t.Context(), seconds(100)))
	m.Set(m.Now())
	<-until.Done()
	require.ErrorIs(t, context.Cause(until), context.DeadlineExceeded)
}
