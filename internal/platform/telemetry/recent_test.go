package telemetry

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRecentLines_AreTheLastWholeLines(t *testing.T) {
	var all bytes.Buffer
	log := NewLogger(&all, DefaultLogConfig())
	for layer := 0; all.Len() < 7*recentPage/2; layer++ {
		ForService(log, "state").Info("layer applied", KeyLayer, layer)
	}
	recent := RecentLines(log)
	require.Greater(t, len(recent), recentPage)
	require.LessOrEqual(t, len(recent), 2*recentPage)
	require.True(t, bytes.HasSuffix(all.Bytes(), append([]byte("\n"), recent...)))
}
