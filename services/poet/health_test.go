package poet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRoundWatch_FindsOnlyWorkThatStandsStill(t *testing.T) {
	var w roundWatch
	now := time.Now()
	findsAfter := func(passed time.Duration, leaves uint64, proofDelay float64) bool {
		now = now.Add(passed)
		return len(w.checkRound(now, leaves, proofDelay)) > 0
	}
	require.False(t, findsAfter(0, 0, 0))
	require.False(t, findsAfter(time.Hour, 0, 0), "there is no round")
	require.False(t, findsAfter(time.Hour, 7, 0))
	require.False(t, findsAfter(maxStall, 7, 0))
	require.True(t, findsAfter(time.Second, 7, 0))
	require.False(t, findsAfter(time.Second, 8, 0))
	require.False(t, findsAfter(45*time.Minute, 8, 0.0625), "mainnet's proof takes that long")
	require.True(t, findsAfter(time.Hour, 8, 0.11))
}
