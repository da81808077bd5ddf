package historyfile_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
)

func emptyState(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), gospacemesh.StateFile)
	historytest.WriteEmpty(t, gospacemesh.StateFile, path)
	return path
}

func recordedState(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	historytest.RealNode(t, vectors.GoSpacemeshDir(), dir)
	return filepath.Join(dir, gospacemesh.StateFile)
}

func connect(t *testing.T, path string) *sql.DB {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+path)
	require.NoError(t, err)
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { db.Close() })
	return db
}

// startNode returns the state.sql of a go-spacemesh that has just started, and its connection. Like that program, it
// has the first rows of the recorded node in a write-ahead log.
func startNode(t *testing.T) (string, *sql.DB) {
	t.Helper()
	path := emptyState(t)
	db := connect(t, path)
	_, err := db.ExecContext(t.Context(), `PRAGMA journal_mode = WAL;
		ATTACH ? AS recorded;
		INSERT INTO accounts SELECT * FROM recorded.accounts WHERE layer_updated = 0;
		INSERT INTO layers SELECT * FROM recorded.layers ORDER BY id LIMIT 1;
		DETACH recorded`, recordedState(t))
	require.NoError(t, err)
	require.FileExists(t, path+"-wal")
	return path, db
}

// schemaOf returns the version of a database and its statements, to the byte.
func schemaOf(t *testing.T, path string) (schema string) {
	t.Helper()
	db := connect(t, path)
	defer db.Close()
	require.NoError(t, db.QueryRowContext(t.Context(), `SELECT user_version || group_concat(sql, ';' ORDER BY name)
		FROM sqlite_master, pragma_user_version`).Scan(&schema))
	return schema
}

// filesBeside returns the content of all files in the directory of a file, without SQLite's index of a log.
func filesBeside(t *testing.T, path string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(filepath.Dir(path))
	require.NoError(t, err)
	files := make(map[string]string)
	for _, e := range entries {
		if e.IsDir() || e.Name() == gospacemesh.StateFile+"-shm" {
			continue
		}
		raw, err := os.ReadFile(filepath.Join(filepath.Dir(path), e.Name()))
		require.NoError(t, err)
		files[e.Name()] = string(raw)
	}
	return files
}

func TestFillState_FileOfAKilledNode(t *testing.T) {
	running, _ := startNode(t)
	killed := t.TempDir()
	require.NoError(t, os.CopyFS(killed, os.DirFS(filepath.Dir(running))))
	path := filepath.Join(killed, gospacemesh.StateFile)
	require.NoError(t, os.Chmod(path, 0o640))

	recorded := open(t, recording(atx2), nil)
	require.NoError(t, gospacemesh.FillState(t.Context(), path, recorded, nil))
	left, err := os.ReadDir(killed)
	require.NoError(t, err)
	require.Len(t, left, 1, "SQLite would apply the old log to the new file")
	info, err := left[0].Info()
	require.NoError(t, err)
	require.EqualValues(t, 0o640, info.Mode())
	requireRowsOfRecording(t, recorded, path) // so the genesis of the other network is gone
	require.Equal(t, schemaOf(t, recordedState(t)), schemaOf(t, path))
}

func TestFillState_ExcludesARunningNode(t *testing.T) {
	path, node := startNode(t)
	recorded := open(t, recording(atx2), nil)
	require.ErrorIs(t, gospacemesh.FillState(t.Context(), path, recorded, nil), gospacemesh.ErrInUse)
	require.NoError(t, node.Close())

	var started error
	start := func(history.Kind, int) {
		late := connect(t, path)
		defer late.Close()
		_, started = late.ExecContext(t.Context(), "PRAGMA journal_mode = WAL")
	}
	require.NoError(t, gospacemesh.FillState(t.Context(), path, recorded, start))
	require.ErrorContains(t, started, "locked", "no node may start on the file that is about to be replaced")
}

func TestFillState_RefusesOtherFilesAndLeavesThem(t *testing.T) {
	recorded := open(t, recording(atx2), nil)
	changed := func(statements string) string {
		path := emptyState(t)
		historytest.Exec(t, path, statements)
		return path
	}
	written := func(content string) string {
		path := filepath.Join(t.TempDir(), gospacemesh.StateFile)
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	snapshot := filepath.Join(t.TempDir(), "history.db")
	require.NoError(t, historyfile.WriteSnapshot(t.Context(), snapshot, recorded, nil))

	for name, c := range map[string]struct {
		path     string
		expected error
	}{
		"history":    {recordedState(t), gospacemesh.ErrNotEmpty},
		"checkpoint": {changed("INSERT INTO recovery VALUES (1, 20)"), gospacemesh.ErrNotEmpty},
		"balance":    {changed("INSERT INTO accounts (layer_updated) VALUES (8)"), gospacemesh.ErrNotEmpty},
		"block":      {changed("INSERT INTO layers (id, applied_block) VALUES (8, x'01')"), gospacemesh.ErrNotEmpty},
		"new table":  {changed("CREATE TABLE notes AS SELECT 1"), gospacemesh.ErrNotEmpty},
		"missing":    {filepath.Join(t.TempDir(), gospacemesh.StateFile), gospacemesh.ErrNoState},
		"no bytes":   {written(""), gospacemesh.ErrNoState},
		"text":       {written("no database"), gospacemesh.ErrNoState},
		"snapshot":   {snapshot, gospacemesh.ErrNoState},
	} {
		before := filesBeside(t, c.path)
		err := gospacemesh.FillState(t.Context(), c.path, recorded, nil)
		require.ErrorIs(t, err, c.expected, name)
		require.ErrorContains(t, err, "let go-spacemesh create an empty state.sql", name)
		require.True(t, maps.Equal(before, filesBeside(t, c.path)), name)
	}
	for _, version := range []int{24, 26} {
		path := changed(fmt.Sprint("PRAGMA user_version = ", version))
		var unknown *history.VersionError
		require.ErrorAs(t, gospacemesh.FillState(t.Context(), path, recorded, nil), &unknown)
		require.Equal(t, &history.VersionError{Format: history.GoSpacemesh, Got: version, Known: 25}, unknown)
	}
}

// The definitions of the empty file are executed, so none may have a second statement. SQLite refuses such a file.
func TestFillState_DefinitionsReachNoOtherFile(t *testing.T) {
	path, victim := emptyState(t), filepath.Join(t.TempDir(), "victim")
	historytest.Exec(t, path, fmt.Sprintf(`PRAGMA writable_schema = ON;
		UPDATE sqlite_master SET sql = sql || '; COMMIT; ATTACH ''%s'' AS other; BEGIN' WHERE name = 'poets'`, victim))
	err := gospacemesh.FillState(t.Context(), path, open(t, recording(atx2), nil), nil)
	require.ErrorIs(t, err, gospacemesh.ErrNoState)
	require.NoFileExists(t, victim)
}

var errBroken = errors.New("the connection is broken")

// broken is a history that fails near its end.
type broken struct{ history.Rows }

func (broken) Beacons(context.Context) iter.Seq2[history.Beacon, error] {
	return func(yield func(history.Beacon, error) bool) { yield(history.Beacon{}, errBroken) }
}

func TestFillState_FailureLeavesTheEmptyFile(t *testing.T) {
	path, recorded := emptyState(t), open(t, recording(atx2), nil)
	before := filesBeside(t, path)
	err := gospacemesh.FillState(t.Context(), path, broken{recorded}, func(history.Kind, int) {
		// A crash at this moment would leave the file as it is now.
		info, err := os.Stat(path)
		require.NoError(t, err)
		require.EqualValues(t, len(before[gospacemesh.StateFile]), info.Size())
	})
	require.ErrorIs(t, err, errBroken)
	require.True(t, maps.Equal(before, filesBeside(t, path)))
	require.NoError(t, gospacemesh.FillState(t.Context(), path, recorded, nil))
}
