package sourcetest

import (
	"context"
	"database/sql"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/source"
)

// WriteDatabase creates a state.sql with the content of a source.
func WriteDatabase(t testing.TB, path string, src source.Rows) {
	t.Helper()
	WriteEmpty(t, source.StateFile, path)
	require.NoError(t, source.FillState(t.Context(), path, src, nil))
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
