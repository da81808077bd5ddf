package store_test

import (
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

var (
	beta2        = schema("beta", fstest.MapFS{"0001_init.up.sql": first, "0002_note.up.sql": second})
	renamedAlpha = schema("alpha", fstest.MapFS{
		"0001_init.up.sql":   first,
		"0002_rename.up.sql": file("ALTER TABLE thing RENAME layer TO epoch"),
	})
)

func openService(t *testing.T, url string, cfg store.Config) *store.DB {
	t.Helper()
	cfg.URL = storetest.Services(t, url)
	db, err := store.Open(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(db.Close)
	return db
}

func TestMigrate_OnlyWithoutServices(t *testing.T) {
	t.Parallel()
	for name, cfg := range map[string]store.Config{
		"the schema's service":         {Schema: "alpha"},
		"a replica of another service": {Schema: "beta", Replicated: true},
		"a service that only reads":    {ReadOnly: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := storetest.URL(t, alpha, beta)
			service := openService(t, url, cfg)
			probe := openService(t, url, store.Config{ReadOnly: true, Probe: true})

			require.ErrorIs(t, store.Migrate(t.Context(), url, beta2, renamedAlpha), store.ErrServicesRunning)
			require.ErrorIs(t, store.Migrate(t.Context(), url, alpha, beta2), store.ErrServicesRunning, "it only adds")
			require.NoError(t, store.CheckAll(t.Context(), service, alpha, beta))

			service.Close() // the server ends its sessions a moment later
			require.EventuallyWithT(t, func(c *assert.CollectT) {
				assert.NoError(c, store.Migrate(t.Context(), url, beta2, renamedAlpha))
			}, time.Minute, 20*time.Millisecond)
			require.ErrorIs(t, store.Check(t.Context(), probe, alpha), store.ErrSchemaTooNew)

			openService(t, url, cfg)
			require.NoError(t, store.Migrate(t.Context(), url, beta2, renamedAlpha), "nothing is pending")
		})
	}
}

func TestMigrate_NoticesAServiceThatStartsMeanwhile(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha, beta)
	owner, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer owner.Close(t.Context())
	delay, err := owner.Begin(t.Context())
	require.NoError(t, err)
	require.NoError(t, store.LockSchemasTx(t.Context(), delay))

	result := make(chan error, 1)
	go func() { result <- store.Migrate(t.Context(), url, renamedAlpha) }()
	require.Eventually(t, func() bool {
		waits, err := store.Query[bool](t.Context(), delay, `SELECT EXISTS (
			SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))`).One()
		return err == nil && waits
	}, time.Minute, 20*time.Millisecond)
	openService(t, url, store.Config{Schema: "alpha"})
	require.NoError(t, delay.Rollback(t.Context()))

	require.ErrorIs(t, <-result, store.ErrServicesRunning)
}
