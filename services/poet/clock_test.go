package poet

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// A start with the clock ahead costs no round, whether peers contradict the clock or the PoET has none.
func TestRound_SurvivesAClockThatWasAhead(t *testing.T) {
	for _, contradicted := range []bool{true, false} {
		w := newWorld(t)
		s, stop := w.start(nil)
		w.register(s, request(key(1), 7, w.pow(s)))
		stop()

		var polls atomic.Int64
		w.clock.Set(s.schedule.RoundStart(100).Add(-time.Millisecond))
		w.paused = func() bool { polls.Add(1); return contradicted }
		ahead, stop := w.start(nil)
		require.Eventually(t, func() bool { return polls.Load() > 1 }, time.Minute, time.Millisecond)
		closed, _, err := db.Closed(t.Context(), ahead.deps.DB, 0)
		require.NoError(t, err)
		require.Equal(t, !contradicted, closed)
		stop()

		polls.Store(0)
		w.clock.Set(s.schedule.RoundStart(0).Add(-time.Millisecond))
		w.paused = func() bool { polls.Add(1); return false }
		right, stop := w.start(nil)
		require.Eventually(t, func() bool { return polls.Load() > 1 }, time.Minute, time.Millisecond)
		require.Equal(t, "0", w.register(right, request(key(2), 8, w.pow(right))).RoundID)
		stop()
	}
}
