package system

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// report has the checked fields of a replay's JSON report.
type report struct {
	ResumedAfter     uint32       `json:"resumed_after"`
	FirstLayer       uint32       `json:"first_layer"`
	LastLayer        uint32       `json:"last_layer"`
	AppliedLayer     uint32       `json:"applied_layer"`
	LayersCompared   int          `json:"layers_compared"`
	StateRoot        string       `json:"state_root"`
	Differences      int          `json:"differences"`
	FirstDifferences []difference `json:"first_differences"`
}

type difference struct {
	Object string `json:"object"`
	Field  string `json:"field"`
}

// replayToEnd runs a replay and returns its report, exit code and messages.
func replayToEnd(t *testing.T, args ...string) (r report, code int, messages string) {
	t.Helper()
	cmd := harness.Command(t, append([]string{"network", "replay", "--json"}, args...)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := harness.Start(t, cmd).Wait()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	if out.Len() > 0 {
		require.NoError(t, json.Unmarshal(out.Bytes(), &r), "%s", out.String())
	}
	return r, cmd.ProcessState.ExitCode(), errs.String()
}

// recording returns the directory of a recorded network.
func recording(name string) string { return filepath.Join(vectors.RecordingsDir(), name) }

// lastRoot returns the state root of the last layer with an aggregated hash in a recording.
func lastRoot(t *testing.T, dir string) (layer uint32, root string) {
	t.Helper()
	for _, r := range readRows(t, filepath.Join(dir, "layers.jsonl.gz")) {
		if r.StateHash != nil && r.AggregatedHash != nil && r.Layer >= layer {
			layer, root = r.Layer, *r.StateHash
		}
	}
	require.NotEmpty(t, root)
	return layer, root
}
