package snapshot

import (
	"encoding/json"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
)

const cases = "../../testdata/go-spacemesh"

// world has the state.sql of a real node, and a database without a history.
type world struct {
	*testing.T
	file  string
	o     Options
	admin *store.DB
}

func newWorld(t *testing.T) *world {
	t.Helper()
	dir := t.TempDir()
	historytest.RealNode(t, cases, dir)
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(cases, "config.json")})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	w := &world{T: t, file: filepath.Join(dir, gospacemesh.StateFile)}
	w.o = Options{Database: storetest.URL(t, node.Schemas()...), WorkDir: t.TempDir(), Network: params}
	w.o.Pow = powtest.Shared
	w.admin = storetest.Open(t, w.o.Database, "")
	historytest.Exec(t, w.file, "PRAGMA journal_mode = DELETE") // one file has all rows
	return w
}

// changed returns a copy of the state.sql after some statements.
func (w *world) changed(statements string) string {
	w.Helper()
	return w.changedCopy(w.file, statements)
}

func (w *world) changedCopy(original, statements string) string {
	w.Helper()
	path := filepath.Join(w.TempDir(), filepath.Base(original))
	require.NoError(w, os.WriteFile(path, w.read(original), 0o600))
	historytest.Exec(w, path, statements)
	return path
}

func (w *world) read(path string) []byte {
	w.Helper()
	raw, err := os.ReadFile(path)
	require.NoError(w, err)
	return raw
}

func (w *world) mustImport(from string) *Report {
	w.Helper()
	report, err := Import(w.Context(), from, w.o)
	require.NoError(w, err)
	return report
}

func (w *world) export(name string) string {
	w.Helper()
	path := filepath.Join(w.TempDir(), name)
	_, err := Export(w.Context(), w.o.Database, path, nil)
	require.NoError(w, err)
	return path
}

// exportForGoSpacemesh returns the path of a state.sql that was empty.
func (w *world) exportForGoSpacemesh() string {
	w.Helper()
	path := filepath.Join(w.TempDir(), gospacemesh.StateFile)
	historytest.WriteEmpty(w, gospacemesh.StateFile, path)
	_, err := ExportForGoSpacemesh(w.Context(), w.o.Database, path, nil)
	require.NoError(w, err)
	return path
}

// converted returns a snapshot in Smeshery's format with the rows of a state.sql.
func (w *world) converted(state string) string {
	w.Helper()
	path := filepath.Join(w.TempDir(), "history.db")
	require.NoError(w, historyfile.WriteSnapshot(w.Context(), path, w.open(state), nil))
	return path
}

func (w *world) open(path string) *historyfile.Snapshot {
	w.Helper()
	src, err := historyfile.OpenSnapshot(w.Context(), path, w.o.Network)
	require.NoError(w, err)
	w.Cleanup(func() { _ = src.Close() })
	return src
}

// texts returns the values of a query with one column.
func (w *world) texts(sql string) []string {
	w.Helper()
	rows, _ := w.admin.Query(w.Context(), sql) // rows has the error
	out, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(w, err, sql)
	return out
}

// structure returns all schemas, indexes and constraints.
func (w *world) structure() []string {
	return w.texts(`SELECT indexdef FROM pg_indexes WHERE schemaname NOT LIKE 'pg%'
		UNION ALL SELECT conrelid::regclass || conname || pg_get_constraintdef(oid) FROM pg_constraint
		UNION ALL SELECT nspname::text FROM pg_namespace WHERE nspname NOT LIKE 'pg%' ORDER BY 1`)
}

// requireSame requires that the database has the rows of a file.
func (w *world) requireSame(path string) {
	w.Helper()
	w.requireSameFiles(path, w.export("again.db"))
}

func (w *world) requireSameFiles(expectedPath, gotPath string) {
	w.Helper()
	expected, got := w.open(expectedPath), w.open(gotPath)
	require.Equal(w, expected.Params().Restored, got.Params().Restored)
	same(w, expected.PoetProofs(w.Context()), got.PoetProofs(w.Context()))
	same(w, expected.ATXs(w.Context()), got.ATXs(w.Context()))
	same(w, expected.ActiveSets(w.Context()), got.ActiveSets(w.Context()))
	same(w, expected.Beacons(w.Context()), got.Beacons(w.Context()))
	same(w, expected.Transactions(w.Context()), got.Transactions(w.Context()))
	same(w, expected.Ballots(w.Context()), got.Ballots(w.Context()))
	same(w, expected.Blocks(w.Context()), got.Blocks(w.Context()))
	same(w, expected.Certificates(w.Context()), got.Certificates(w.Context()))
	same(w, expected.Layers(w.Context()), got.Layers(w.Context()))
	same(w, expected.Accounts(w.Context()), got.Accounts(w.Context()))
	same(w, expected.Rewards(w.Context()), got.Rewards(w.Context()))
	same(w, expected.Identities(w.Context()), got.Identities(w.Context()))
	same(w, expected.Marriages(w.Context()), got.Marriages(w.Context()))
}

// same compares rows in any order, without their places.
func same[T any](w *world, expected, got iter.Seq2[T, error]) {
	w.Helper()
	balance := make(map[string]int)
	for sign, rows := range map[int]iter.Seq2[T, error]{-1: expected, 1: got} {
		for row, err := range rows {
			require.NoError(w, err)
			raw, err := json.Marshal(row)
			require.NoError(w, err)
			_, text, _ := strings.Cut(string(raw), "},") // the place is the first field
			balance[text] += sign
		}
	}
	for row, n := range balance {
		require.Zero(w, n, "%T %.2000s", *new(T), row)
	}
}
