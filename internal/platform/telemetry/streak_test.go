package telemetry

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func TestStreak_KnownCauseNeedsFewerAttempts(t *testing.T) {
	afterThree := func(pause time.Duration, class errclass.Class) time.Duration {
		var s streak
		now := time.Now()
		for range 3 {
			now = now.Add(pause)
			s.add(now)
		}
		return s.lasted(now, class)
	}
	require.Equal(t, 2*time.Minute, afterThree(time.Minute, errclass.IO))
	require.Zero(t, afterThree(time.Minute, errclass.Timeout))
	require.Zero(t, afterThree(attemptGap, errclass.IO))
	require.Equal(t, 2*attemptGap, afterThree(attemptGap, errclass.DatabaseReadOnly))
}
