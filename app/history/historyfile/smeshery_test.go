package historyfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// smallSnapshot writes a snapshot with a few rows in every table, and returns its network.
func smallSnapshot(t testing.TB, path string) network.Params {
	t.Helper()
	recorded, err := Open(t.Context(), filepath.Join(vectors.RecordingsDir(), vectors.Recordings(t)[1]), nil)
	require.NoError(t, err)
	defer recorded.Close()
	require.NoError(t, WriteSnapshot(t.Context(), path, recorded, nil))
	change := `DELETE FROM transactions WHERE layer IS NULL;
		UPDATE atxs SET marriage = id WHERE rowid = 1;
		INSERT INTO atx_members SELECT id, 0, smesher, id, 0, units FROM atxs LIMIT 1;
		INSERT INTO spouses SELECT zeroblob(32), id, 1, 0, smesher, zeroblob(64) FROM atxs LIMIT 1;
		INSERT INTO malicious_spouses SELECT smesher FROM spouses;
		INSERT INTO malfeasance_proofs SELECT smesher, 1, x'0102' FROM spouses;
		INSERT INTO checkpoint VALUES (0);`
	for _, of := range smesheryTables() {
		change += fmt.Sprintf("DELETE FROM %[1]s WHERE rowid >= (SELECT min(rowid) + 3 FROM %[1]s);", of.Names[0])
	}
	put(t, path, change+"PRAGMA page_size = 1024; VACUUM")
	return recorded.Params()
}

// withoutConstraints lets each column of a file take any value, as a hostile author can. It returns the columns.
func withoutConstraints(t testing.TB, path string) (all []place) {
	t.Helper()
	d, err := rowfile.OpenSQLite(path)
	require.NoError(t, err)
	columns, err := d.Columns(t.Context())
	require.NoError(t, errors.Join(err, d.Close()))
	for _, table := range slices.Sorted(maps.Keys(columns)) {
		put(t, path, fmt.Sprintf(`CREATE TABLE loose (%[2]s);
			INSERT INTO loose SELECT * FROM %[1]s;
			DROP TABLE %[1]s;
			ALTER TABLE loose RENAME TO %[1]s`, table, strings.Join(columns[table], ", ")))
		for _, column := range columns[table] {
			all = append(all, place{table, column})
		}
	}
	return all
}

// readInEveryWay uses a snapshot as an import, a replay and the restart of a network do. It returns all errors.
func readInEveryWay(t *testing.T, path string, params network.Params) error {
	t.Helper()
	ctx := t.Context()
	s, err := OpenSnapshot(ctx, path, params)
	if err != nil {
		return err
	}
	defer s.Close()
	var failures []error
	note := func(_ any, err error) { failures = append(failures, err) }
	for _, k := range history.Kinds() {
		note(rowsOf(ctx, s, k))
		rows, err := rowsOf(ctx, s.Database, k)
		requireRows(t, k, rows)
		note(rows, err)
	}
	note(gather(s.HonestATXs(ctx)))
	note(gather(s.ATXsFrom(ctx, wire.Hash32{})))
	note(gather(s.BallotsFrom(ctx, wire.Hash32{})))
	note(s.NewestATX(ctx))
	note(s.Object(ctx, wire.HintMalfeasance, wire.Hash32{}))
	for _, err := range failures {
		if err != nil {
			requireNamed(t, path, err)
		}
	}
	note(s.WriteCheckpoint(ctx, io.Discard)) // the writer of checkpoints has errors of its own
	return errors.Join(failures...)
}

func TestSnapshot_RefusesUnknownVersion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.db")
	params := smallSnapshot(t, path)
	require.NoError(t, readInEveryWay(t, path, params))

	put(t, path, "PRAGMA user_version = 2; DROP TABLE atxs")
	var unknown *history.VersionError
	require.ErrorAs(t, readInEveryWay(t, path, params), &unknown)
	require.Equal(t, &history.VersionError{Format: history.Smeshery, Got: 2, Known: 1}, unknown)
}

func TestSnapshot_RefusesRowsOutOfOrder(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.db")
	params := smallSnapshot(t, path)
	whole, err := os.ReadFile(path)
	require.NoError(t, err)
	for table, column := range map[string]string{
		"atxs": "epoch", "active_sets": "epoch", "beacons": "epoch", "ballots": "layer", "blocks": "layer",
		"hare_outputs": "layer", "layers": "layer", "transactions": "layer", "account_versions": "layer",
		"rewards": "layer",
	} {
		require.NoError(t, os.WriteFile(path, whole, 0o600))
		put(t, path, fmt.Sprintf("UPDATE %[1]s SET %[2]s = 1000 WHERE rowid = (SELECT min(rowid) FROM %[1]s)",
			table, column))
		require.ErrorContains(t, readInEveryWay(t, path, params), "after 1000, expected rows in ascending order", table)
	}
}

// Version 1 is published, so a change to its tables would make the snapshots of other releases unreadable.
func TestSnapshot_TablesOfVersion1NeverChange(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.db")
	put(t, path, statement("smeshery_tables"))
	d, err := rowfile.OpenSQLite(path)
	require.NoError(t, err)
	defer d.Close()
	columns, err := d.Columns(t.Context())
	require.NoError(t, err)
	sum := sha256.Sum256(fmt.Append(nil, smesheryVersion, columns))
	require.Equal(t, "496e8e65c7831cd8", hex.EncodeToString(sum[:8]), "give the new tables a new version")
}

// FuzzSnapshotRow writes any value to any column of a snapshot in Smeshery's format. Nothing panics, errors name the
// file, and the rows that are returned have what their users rely on.
func FuzzSnapshotRow(f *testing.F) {
	path := filepath.Join(f.TempDir(), "history.db")
	params := smallSnapshot(f, path)
	columns := withoutConstraints(f, path)
	whole, err := os.ReadFile(path)
	require.NoError(f, err)
	for i := range columns {
		f.Add(uint8(i), uint8(i), int64(-1), bytes.Repeat([]byte{7}, 32))
	}
	f.Fuzz(func(t *testing.T, column, kind uint8, number int64, content []byte) {
		require.NoError(t, os.WriteFile(path, whole, 0o600))
		at := columns[int(column)%len(columns)]
		values := []any{nil, number, content, string(content), float64(number) / 3}
		put(t, path, "UPDATE "+at.table+" SET "+at.column+" = ? WHERE rowid = 1", values[int(kind)%len(values)])
		_ = readInEveryWay(t, path, params)
	})
}

// FuzzSnapshotFile overwrites any bytes of a snapshot, with the same expectations as FuzzSnapshotRow.
func FuzzSnapshotFile(f *testing.F) {
	path := filepath.Join(f.TempDir(), "history.db")
	params := smallSnapshot(f, path)
	whole, err := os.ReadFile(path)
	require.NoError(f, err)
	const seeds = 20
	for offset := 0; offset < len(whole); offset += len(whole) / seeds {
		f.Add(uint32(offset), []byte{0xff, 0})
	}
	f.Fuzz(func(t *testing.T, offset uint32, content []byte) {
		damaged := bytes.Clone(whole)
		copy(damaged[int(offset)%len(damaged):], content)
		require.NoError(t, os.WriteFile(path, damaged, 0o600))
		_ = readInEveryWay(t, path, params)
	})
}
