package placement

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRank_OtherWorkersShareTheSpeedButDoNotGoFirst(t *testing.T) {
	running := []runningInit{{Worker: "a"}, {Worker: "b"}, {Worker: "b"}}
	own, workers := splitByWorker(running, "a")
	require.Equal(t, running[:1], own)
	require.Equal(t, 2, workers)
	_, workers = splitByWorker(running, "idle")
	require.Equal(t, 3, workers)
}
