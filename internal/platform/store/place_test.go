package store_test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestPosition_NoticesASnapshotButNoRestart(t *testing.T) {
	t.Parallel()
	run := func(dir, sql string) store.Position {
		server := storetest.Server(t, dir, map[string]string{"fsync": "off"})
		defer server.Stop(t.Context())
		db := storetest.Open(t, server.URL(server.Database()), "")
		defer db.Close()
		_, err := db.Exec(t.Context(), sql)
		require.NoError(t, err)
		p, err := store.ReadPosition(t.Context(), db)
		require.NoError(t, err)
		return p
	}
	disk, snapshot := t.TempDir(), t.TempDir()
	first := run(disk, "SELECT")
	require.NoError(t, exec.Command("cp", "-a", disk+"/.", snapshot).Run())
	second := run(disk, "CREATE TABLE numbers AS SELECT generate_series(1, 10000)")
	require.True(t, second.Continues(first))
	require.False(t, run(snapshot, "SELECT").Continues(second))
}
