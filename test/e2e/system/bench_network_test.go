package system

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/bench"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The benchmark measures all its rows in a tiny network. The figures depend on the machine, so none is checked.
func TestBenchNetwork_MeasuresEachRow(t *testing.T) {
	needs.Suite(t)
	dir := filepath.Join(harness.DataDir(t), "bench")
	cmd := harness.Lab(t, "bench-network", "--data-dir", dir,
		"--atxs", "1500", "--identities", "50", "--layers-per-epoch", "160", "--layer-duration", "3s")
	var table, progress bytes.Buffer
	cmd.Stdout, cmd.Stderr = &table, &progress
	err := harness.Start(t, cmd).Wait()
	t.Log(table.String())
	require.NoError(t, err, progress.String())
	for _, row := range bench.RowNames() {
		require.Contains(t, table.String(), "| `"+row+"` |")
	}
	require.NotContains(t, table.String(), "made 0 blocks")
	require.NoDirExists(t, dir)
}
