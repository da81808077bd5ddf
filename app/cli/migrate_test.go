package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestMigrate_RestoresACheckpointOnce(t *testing.T) {
	seed := seedtest.Read(t)
	old, layer := storetest.Open(t, seed.Database(t), ""), wire.LayerID(seed.LatestLayer)
	marriages, err := activation.CheckpointMarriages(t.Context(), old)
	require.NoError(t, err)
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		_ = checkpoint.Write(w, layer, 4, checkpoint.Source{ // the command reports an incomplete file
			ATXs:      activation.CheckpointATXs(r.Context(), old),
			Versions:  state.CheckpointVersions(r.Context(), old, layer),
			Marriages: marriages, Malicious: func(wire.NodeID) bool { return false },
		})
	}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `{"preset": "fastnet", "smeshery": {"targets": ["state"]},
		"genesis": {"genesis-time": "2026-01-01T00:00:00Z"}, "recovery": {"recovery-uri": %q, "recovery-layer": %d}}`,
		server.URL, layer+2), 0o600))

	url := storetest.URL(t)
	for range 2 {
		out := new(output)
		args := []string{"node", "migrate", "--database", url, "--config", file}
		require.Equal(t, exitOK, run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, args), out)
	}
	genesis, _, err := state.ReadGenesis(t.Context(), storetest.Open(t, url, ""))
	require.NoError(t, err)
	require.Equal(t, layer+2, genesis.Restored)
	require.EqualValues(t, 1, requests.Load())
}

// The chaos tests restore real dumps.
func TestMigrate_AMistakeInARestoreLeavesNoDatabaseAndReplacesNone(t *testing.T) {
	dir, dump := t.TempDir(), filepath.Join(t.TempDir(), "node.dump")
	command := commandsOf(t, "--data-dir", dir)
	require.Contains(t, command(exitError, "node", "migrate", "--restore-dump", dump), "no such file")
	require.NoError(t, os.WriteFile(dump, []byte("not a dump"), 0o600))
	require.Contains(t, command(exitError, "node", "migrate", "--restore-dump", dump),
		"not appear to be a valid archive")
	command(exitOK, "identity", "create")
	resume := []string{"identity", "resume", "--all", "--yes", "--config", member(t, t.TempDir(), "fastnet", "a")}
	require.Contains(t, command(exitError, resume...), "has no database")
	require.NoDirExists(t, filepath.Join(dir, "postgres"))

	command(exitOK, "node", "migrate")
	require.Contains(t, command(exitError, "node", "migrate", "--restore-dump", dump), "has a database")
}
