package store_test

import (
	"context"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// A migration that waits for a reader's transaction must not make the table's writer wait as long.
func TestMigrate_ReaderBlocksNoWriter(t *testing.T) {
	files := fstest.MapFS{"0001_a.up.sql": {Data: []byte("CREATE TABLE thing (n int)")}}
	schema := store.Schema{Name: "busy", Parts: []store.Part{{Name: "own", Files: files}}}
	url := storetest.URL(t, schema)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	reader, err := store.Connect(ctx, storetest.Services(t, url)+"&user="+store.ReaderRole)
	require.NoError(t, err)
	_, err = reader.Exec(ctx, "BEGIN; SELECT FROM busy.thing")
	require.NoError(t, err)

	files["0002_b.up.sql"] = &fstest.MapFile{Data: []byte("ALTER TABLE thing ADD m int")}
	migrated, writer := make(chan error, 1), openService(t, url, store.Config{Schema: schema.Name, Probe: true})
	go func() { migrated <- store.Migrate(ctx, url, schema) }()
	require.Eventually(t, func() (waits bool) {
		_ = writer.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_locks WHERE relation = 'thing'::regclass "+
			"AND NOT granted)").Scan(&waits)
		return waits
	}, 20*time.Second, 5*time.Millisecond)
	_, err = writer.Exec(ctx, "INSERT INTO thing VALUES (1)")
	require.NoError(t, err)
	require.NoError(t, reader.Close(ctx))
	require.NoError(t, <-migrated)
}

// A service may use the tables of a migration in another order. It takes three seconds to find that out and to retry.
func TestMigrate_RetriesAfterDeadlock(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	files := fstest.MapFS{"0001_a.up.sql": file("CREATE TABLE one (); CREATE TABLE two ()")}
	busy := schema("busy", files)
	url := storetest.URL(t, busy)
	// The service never looks for the deadlock, so that the migration is the one that Postgres aborts.
	service, err := store.Connect(t.Context(), url+"&deadlock_timeout=1h")
	require.NoError(t, err)
	defer service.Close(t.Context())
	_, err = service.Exec(t.Context(), "BEGIN; SELECT FROM busy.two")
	require.NoError(t, err)

	files["0002_b.up.sql"] = file("ALTER TABLE one ADD n int; ALTER TABLE two ADD n int")
	migrated := make(chan error, 1)
	go func() { migrated <- store.Migrate(t.Context(), url, busy) }()
	require.Eventually(t, func() bool {
		const waiting = "SELECT FROM pg_locks WHERE relation = 'busy.two'::regclass AND NOT granted"
		return service.QueryRow(t.Context(), waiting).Scan() == nil
	}, time.Minute, time.Millisecond)
	_, err = service.Exec(t.Context(), "SELECT FROM busy.one; COMMIT")
	require.NoError(t, err)
	require.NoError(t, <-migrated)
}

func TestMigrate_WithoutChangesRunsBesideABackup(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	require.NoError(t, store.InTx(ctx, storetest.Open(t, url, ""), func(backup pgx.Tx) error {
		_, err := backup.Exec(ctx, "LOCK migration.lock, alpha.schema_version, alpha.thing IN ACCESS SHARE MODE")
		require.NoError(t, err)
		return store.Migrate(ctx, url, alpha)
	}))
}
