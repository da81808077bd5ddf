package main_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// A node starts from the snapshot of a real one, receives the layers after it, and has the results of the real node
// for all layers.
func TestSnapshot_NodeContinues(t *testing.T) {
	needs.Time(t)
	const cases = "../../testdata/go-spacemesh"
	config, whole, earlier := filepath.Join(cases, "config.json"), t.TempDir(), t.TempDir()
	historytest.RealNode(t, cases, whole)
	historytest.RealNode(t, cases, earlier)
	historytest.Exec(t, filepath.Join(earlier, "state.sql"), `
		DELETE FROM layers WHERE id > 113; DELETE FROM ballots WHERE layer > 113; DELETE FROM blocks WHERE layer > 113;
		DELETE FROM certificates WHERE layer > 113; DELETE FROM atxs WHERE epoch > 28`)
	smeshery := func(args ...string) (string, error) {
		out, err := exec.Command("smeshery", append([]string{"node", "snapshot"}, args...)...).CombinedOutput()
		return string(out), err
	}
	dir := filepath.Join(t.TempDir(), "node")
	load := []string{"import", filepath.Join(earlier, "state.sql"), "--data-dir", dir, "--config", config}
	out, err := smeshery(load...)
	require.NoError(t, err, out)
	require.Regexp(t, `(?s)loading ballots +\[#+\] 100%.*last layer 113\n.*\ntrusted `, out)

	report, code := run(t, "--data-dir", dir, "--config", config, filepath.Join(whole, "state.sql"))
	require.Empty(t, named(report))
	require.Zero(t, code)
	require.Equal(t, 118, report.LayersCompared)

	out, err = smeshery(load...)
	require.Error(t, err)
	require.Contains(t, out, "already has a history")
	out, err = smeshery(append(load, "--if-empty")...)
	require.NoError(t, err, out)
	exported := filepath.Join(t.TempDir(), "history.db.zst")
	out, err = smeshery("export", exported, "--data-dir", dir)
	require.NoError(t, err, out)
	require.Contains(t, out, "wrote 221 ATXs, 826 ballots")

	state := filepath.Join(t.TempDir(), "state.sql")
	historytest.WriteEmpty(t, gospacemesh.StateFile, state)
	out, err = smeshery("export", state, "--data-dir", dir)
	require.Error(t, err)
	require.Contains(t, out, "add --for-go-spacemesh")
	out, err = smeshery("export", state, "--for-go-spacemesh", "--data-dir", dir)
	require.NoError(t, err, out)
	require.Contains(t, out, "wrote 221 ATXs, 826 ballots")
	out, err = smeshery("export", state, "--for-go-spacemesh", "--data-dir", dir)
	require.Error(t, err)
	require.Contains(t, out, "it is not empty")
}
