package storetest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestBaseBackup_LacksLaterCommitsWhenPromoted(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	primary := storetest.Server(t, t.TempDir(), map[string]string{"fsync": "off"})
	db := storetest.Open(t, primary.URL(primary.Database()), "")
	_, err := db.Exec(t.Context(), "CREATE TABLE numbers AS SELECT 1 AS n")
	require.NoError(t, err)
	backup := storetest.BaseBackup(t, primary)
	_, err = db.Exec(t.Context(), "INSERT INTO numbers VALUES (2)")
	require.NoError(t, err)

	standby := storetest.Server(t, backup, map[string]string{"fsync": "off"})
	storetest.Promote(t, standby)
	db = storetest.Open(t, standby.URL(standby.Database()), "")
	var sum int
	require.NoError(t, db.QueryRow(t.Context(), "UPDATE numbers SET n = (SELECT sum(n) FROM numbers) RETURNING n").
		Scan(&sum))
	require.Equal(t, 1, sum)
}
