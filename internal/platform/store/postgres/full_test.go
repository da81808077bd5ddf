package postgres_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

// A server that cannot write its log panics and does not start again until there is room.
func TestSupervised_FullDisk(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 400)
	server, err := postgres.StartSupervised(t.Context(), postgres.Config{Dir: disk.Dir, Settings: fast})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	ended, failed := make(chan struct{}), make(chan error, 1)
	go func() {
		defer close(ended)
		server.Supervise(ctx, func(err error) { failed <- err })
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
		server.Stop(context.WithoutCancel(ctx))
	})
	url := server.URL()
	require.Equal(t, 1, query[int](t, url, "CREATE TABLE t AS SELECT 1 AS n", "SELECT n FROM t"))

	disk.Fill()
	exec := func(sql string) error {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		conn, err := pgx.Connect(ctx, url)
		if err != nil {
			return err
		}
		defer func() { _ = conn.Close(ctx) }()
		_, err = conn.Exec(ctx, sql)
		return err
	}
	require.Error(t, exec("INSERT INTO t SELECT 2 FROM generate_series(1, 1000000)"))
	for range 2 { // a new segment of the log has no room
		_ = exec("SELECT pg_switch_wal()")
		_ = exec("INSERT INTO t VALUES (2)")
	}
	select {
	case err := <-failed:
		require.NoError(t, err)
	case <-time.After(3 * time.Second): // long enough for a few attempts
	}
	disk.Free()
	require.Eventually(t, func() bool { return exec("INSERT INTO t VALUES (3)") == nil }, 30*time.Second,
		10*time.Millisecond)
	require.Equal(t, 1, query[int](t, url, "", "SELECT count(*) FROM t WHERE n = 1"))
	require.Empty(t, failed)
}
