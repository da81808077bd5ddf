package source_test

import (
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/app/tools/source"
	"github.com/smeshery/smeshery/internal/app/tools/source/sourcetest"
)

func TestSchema_IsThatOfARealNode(t *testing.T) {
	dir := t.TempDir()
	sourcetest.RealNode(t, "../../../../testdata/go-spacemesh", dir)
	sourcetest.Exec(t, filepath.Join(dir, "written"), source.Schema)
	words := func(name string) []string {
		db, err := sql.Open("sqlite", filepath.Join(dir, name))
		require.NoError(t, err)
		defer db.Close()
		var text string
		require.NoError(t, db.QueryRowContext(t.Context(), `SELECT user_version || group_concat(sql, ';' ORDER BY name)
			FROM sqlite_master, pragma_user_version`).Scan(&text))
		return strings.Fields(text)
	}
	require.Equal(t, words(source.StateFile), words("written"))
}
