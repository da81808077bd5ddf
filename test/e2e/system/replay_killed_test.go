package system

import (
	"bufio"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A replay that is killed between layers resumes, with the same result as an uninterrupted one.
func TestReplay_ResumesAfterKill(t *testing.T) {
	needs.Suite(t)
	dir, source := harness.DataDir(t), recording("fastnet-hare4-atx2")
	first := harness.Command(t, "network", "replay", "--data-dir", dir, source)
	messages, err := first.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, first.Start())
	inLayers := regexp.MustCompile(`\blayer \d+/\d+`)
	lines := bufio.NewScanner(messages)
	reached := false
	for !reached && lines.Scan() {
		reached = inLayers.MatchString(lines.Text())
	}
	require.True(t, reached, "the replay ended before its first layer")
	require.NoError(t, first.Process.Kill())
	require.Error(t, first.Wait())

	r, code, text := replayToEnd(t, "--data-dir", dir, source)
	require.Zero(t, code, text)
	require.Zero(t, r.Differences)
	require.GreaterOrEqual(t, r.ResumedAfter, r.FirstLayer, "it restarted from the first layer")
	layer, root := lastRoot(t, source)
	require.Equal(t, layer, r.AppliedLayer)
	require.Equal(t, root, r.StateRoot)

	again, code, text := replayToEnd(t, "--data-dir", dir, source)
	require.Zero(t, code, text)
	require.Zero(t, again.Differences)
	require.Equal(t, root, again.StateRoot)
}
