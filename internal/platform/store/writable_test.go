package store_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

// A failed write is reported for a minute.
func TestWritable_DiskFull(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 400)
	server := storetest.Server(t, disk.Dir, map[string]string{"shared_buffers": "16MB", "fsync": "off"})
	db, err := store.Open(t.Context(), store.Config{URL: server.URL("postgres"), AllowSuperuser: true})
	require.NoError(t, err)
	defer db.Close()
	_, err = db.Exec(t.Context(), "CREATE TABLE t (n bigint)")
	require.NoError(t, err)
	require.NoError(t, db.Writable())

	disk.Fill()
	_, err = db.Exec(t.Context(), "INSERT INTO t SELECT 1 FROM generate_series(1, 1000000)")
	require.Error(t, err)
	require.ErrorContains(t, db.Writable(), "No space left on device")
	disk.Free()
	db.AgeFailure(time.Minute)
	require.NoError(t, db.Writable())
}
