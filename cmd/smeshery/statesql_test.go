package main_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// nodeDirectory creates the data directory of the node that made a recording: its state.sql,
// genesis.json and configuration.
func nodeDirectory(t *testing.T, recording string) (database string) {
	t.Helper()
	src, err := historyfile.Open(t.Context(), recording, nil)
	require.NoError(t, err)
	defer src.Close()
	dir := t.TempDir()
	database = filepath.Join(dir, "state.sql")
	historytest.WriteDatabase(t, database, src)

	m, err := historyfile.ReadManifest(filepath.Join(recording, "manifest.json"))
	require.NoError(t, err)
	genesis := map[string]any{
		"GenesisTime": m.GenesisTime, "ExtraData": m.GenesisExtraData, "Accounts": m.GenesisAccounts,
	}
	config := map[string]any{"preset": m.Preset, "api": map[string]any{"grpc-public-listener": "127.0.0.1:0"}}
	for section, values := range m.Overrides {
		config[section] = values
	}
	for name, content := range map[string]any{"genesis.json": genesis, "config.json": config} {
		raw, err := json.Marshal(content)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), raw, 0o600))
	}
	return database
}

// A restarted node prunes active sets and certificates of old epochs, and a copy may be made
// in the middle of a layer: with its ballots, but before it is processed. None of that is a
// difference.
func TestReplay_DirectoryOfRestartedNode(t *testing.T) {
	needs.Time(t)
	dir := recordings(t)[0]
	path := nodeDirectory(t, dir)
	const last = 49 // the layer before the last
	historytest.Exec(t, path, fmt.Sprintf(`
		DELETE FROM activesets WHERE epoch < %[1]d / 4 - 1;
		UPDATE certificates SET cert = NULL WHERE layer < %[1]d - 4;
		UPDATE layers SET processed = 0, applied_block = NULL, state_hash = NULL, aggregated_hash = NULL
		WHERE id > %[1]d;
		UPDATE transactions SET layer = NULL, block = NULL, result = NULL WHERE layer > %[1]d;
		DELETE FROM blocks WHERE layer > %[1]d;
		DELETE FROM certificates WHERE layer > %[1]d;
		DELETE FROM accounts WHERE layer_updated > %[1]d;
		DELETE FROM rewards WHERE layer > %[1]d;`, last))
	report, code := run(t, path)
	require.Empty(t, named(report))
	require.Zero(t, code)
	require.EqualValues(t, last, report.LastLayer)
	require.Equal(t, int(last-report.FirstLayer)+1, report.LayersCompared)
	require.Equal(t, report.LayersCompared, report.LayersApplied)
	for _, kind := range report.Kinds {
		require.Zero(t, kind.Refused, kind.Kind)
	}
}

// An object that a service rejects, and those that depend on it, are reported once, with the
// reason, and the replay ends.
func TestReplay_ReportsRejectedObjectsOnce(t *testing.T) {
	needs.Time(t)
	path := nodeDirectory(t, recordings(t)[len(recordings(t))-1])
	// The first ballots of an epoch carry what later ones refer to.
	historytest.Exec(t, path, `UPDATE ballots SET ballot = substr(ballot, 1, length(ballot) - 1) || x'ff'
		WHERE id = (SELECT id FROM ballots WHERE layer = 16 ORDER BY id LIMIT 1)`)
	report, code := run(t, path)
	require.Equal(t, 1, code)
	ballots := tally(t, report, history.Ballots)
	require.Greater(t, ballots.Refused, 1, "others refer to it")
	require.Equal(t, ballots.Refused, report.ByField["ballots.validation"])
	require.Zero(t, report.ByField["ballots.stored"])
	seen := make(map[string]bool)
	for _, d := range report.First {
		if d.Field == "validation" {
			require.False(t, seen[d.Object], d.Object)
			seen[d.Object] = true
			require.Regexp(t, `^reject \(|^depends on .*, which was rejected`, d.Here)
		}
	}
	require.NotEmpty(t, seen)
}
