package historytest

import (
	"context"
	"database/sql"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
)

// WriteDatabase creates a state.sql with the content of a source.
func WriteDatabase(t testing.TB, path string, src history.Rows) {
	t.Helper()
	WriteEmpty(t, gospacemesh.StateFile, path)
	require.NoError(t, gospacemesh.FillState(t.Context(), path, src, nil))
}

// Exec executes SQL statements in a SQLite database.
func Exec(t testing.TB, path, statements string) {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+path)
	require.NoError(t, err)
	defer db.Close()
	_, err = db.ExecContext(context.Background(), statements)
	require.NoError(t, err)
}
