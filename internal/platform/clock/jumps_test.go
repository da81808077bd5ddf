package clock_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock"
)

// settable is the machine's clock with an offset. It counts how often it is read.
type settable struct{ offset, reads atomic.Int64 }

func (s *settable) now() time.Time {
	s.reads.Add(1)
	return time.Now().Round(0).Add(time.Duration(s.offset.Load()))
}

// watched returns a clock whose jumps are watched until stop is called.
func (s *settable) watched(t *testing.T) (c clock.Clock, stop func()) {
	ctx, stop := context.WithCancel(t.Context())
	c = clock.Clock{Now: s.now, Jumps: new(clock.Jumps)}
	go c.WatchJumps(ctx)
	synctest.Wait()
	return c, stop
}

func TestJumps_WaitsDoNotReadTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s settable
		c, stop := s.watched(t)
		defer stop()
		at := c.Now().Add(time.Hour)
		woken := make(chan time.Time, 1000)
		for range cap(woken) {
			go func() {
				_ = c.Sleep(t.Context(), at)
				woken <- time.Now()
			}()
		}
		synctest.Wait()
		s.reads.Store(0)
		time.Sleep(time.Minute)
		require.InDelta(t, 60, s.reads.Load(), 2)
		for range cap(woken) {
			require.Zero(t, (<-woken).Sub(at))
		}
	})
}

func TestJumps_DelayAWaitByASecondAtMost(t *testing.T) {
	for name, c := range map[string]struct {
		jump      time.Duration
		endsWatch bool
	}{
		"ahead":                     {jump: 50 * time.Minute},
		"back":                      {jump: -time.Hour},
		"after the end of watching": {jump: 50 * time.Minute, endsWatch: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var s settable
				watched, stop := s.watched(t)
				defer stop()
				at := s.now().Add(time.Hour)
				if c.endsWatch {
					time.AfterFunc(time.Minute, stop)
				}
				time.AfterFunc(10*time.Minute, func() { s.offset.Store(int64(c.jump)) })
				require.NoError(t, watched.Sleep(t.Context(), at))
				require.WithinRange(t, s.now(), at, at.Add(time.Second))
			})
		})
	}
}

func TestJumps_OneThatIsUndoneAtOnceDelaysNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s settable
		c, stop := s.watched(t)
		defer stop()
		at := s.now().Add(time.Minute)
		s.offset.Store(int64(-time.Hour))
		time.AfterFunc(time.Millisecond, func() { s.offset.Store(0) })
		require.NoError(t, c.Sleep(t.Context(), at))
		require.WithinRange(t, s.now(), at, at.Add(time.Second))
	})
}
