package historytest

import (
	"database/sql"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
)

// emptied has the bytes of the recorded node's databases without their rows, by the names of the files.
var emptied struct {
	sync.Mutex
	files map[string][]byte
}

// WriteEmpty writes a database that go-spacemesh has created, without its rows. name is gospacemesh.StateFile or
// gospacemesh.LocalFile.
func WriteEmpty(t testing.TB, name, path string) {
	t.Helper()
	emptied.Lock()
	defer emptied.Unlock()
	if emptied.files == nil {
		dir := t.TempDir()
		RealNode(t, vectors.GoSpacemeshDir(), dir)
		emptied.files = map[string][]byte{
			gospacemesh.StateFile: withoutRows(t, filepath.Join(dir, gospacemesh.StateFile)),
			gospacemesh.LocalFile: withoutRows(t, filepath.Join(dir, gospacemesh.LocalFile)),
		}
	}
	require.Contains(t, emptied.files, name)
	require.NoError(t, os.WriteFile(path, emptied.files[name], 0o600))
}

// withoutRows deletes all rows of a database, and returns its bytes, which then need no write-ahead log.
func withoutRows(t testing.TB, path string) []byte {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+path+"?_pragma=synchronous(OFF)")
	require.NoError(t, err)
	defer db.Close()
	var deletions string
	const listDeletions = `SELECT group_concat('DELETE FROM ' || name, ';') FROM sqlite_master WHERE type = 'table'`
	require.NoError(t, db.QueryRowContext(t.Context(), listDeletions).Scan(&deletions))
	_, err = db.ExecContext(t.Context(), deletions+"; PRAGMA journal_mode = DELETE; VACUUM")
	require.NoError(t, err)
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	return raw
}
