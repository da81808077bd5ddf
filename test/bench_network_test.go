package test

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/bench"
)

// The benchmark measures all its rows in a tiny network. The figures depend on the machine, so none is checked.
func TestBenchNetwork_MeasuresEachRow(t *testing.T) {
	dir := filepath.Join(dataDir(t), "bench")
	cmd := smeshery(t, "bench", "network", "--data-dir", dir,
		"--atxs", "1500", "--identities", "50", "--layers-per-epoch", "160", "--layer-duration", "3s")
	var table, progress bytes.Buffer
	cmd.Stdout, cmd.Stderr = &table, &progress
	err := cmd.Run()
	t.Log(table.String())
	require.NoError(t, err, progress.String())
	for _, row := range bench.RowNames() {
		require.Contains(t, table.String(), "| `"+row+"` |")
	}
	require.NotContains(t, table.String(), "made 0 blocks")
	require.NoDirExists(t, dir)
}
