package store_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func openPool(t *testing.T, cfg store.Config) *store.DB {
	t.Helper()
	db, err := store.Open(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(db.Close)
	return db
}

var leased = store.Schema{Name: "activation", Parts: []store.Part{lease.Part()}}

func TestTerminateFrozen_SparesASlowReplica(t *testing.T) {
	t.Parallel()
	const silence, lock = 2 * time.Second, "INSERT INTO lease_holders VALUES ('h', now())"
	cfg := store.Config{URL: storetest.Services(t, storetest.URL(t, leased)), Schema: leased.Name, Replicated: true}
	replica := func() (db *store.DB, freeze func()) {
		db = openPool(t, cfg)
		running, ctx := actor.NewGroup(t.Context())
		running.Spawn(func() { db.TerminateFrozen(ctx, silence, slog.New(slog.NewTextHandler(t.Output(), nil))) })
		t.Cleanup(running.Stop)
		return db, running.Stop
	}
	holder, freeze := replica()
	successor, _ := replica()
	err := store.InTx(t.Context(), holder, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), lock)
		require.NoError(t, err)
		_, err = successor.Exec(t.Context(), "SET LOCAL lock_timeout = '3s';"+lock)
		require.Equal(t, "55P03", store.Code(err), "the holder still runs")
		freeze()
		_, err = successor.Exec(t.Context(), "SET LOCAL lock_timeout = '30s';"+lock)
		require.NoError(t, err)
		return nil
	})
	require.Error(t, err)
}

func TestTerminateFrozen_QueriesWhileThePoolIsInUseAndRenewsItsConnection(t *testing.T) {
	t.Parallel()
	const watchers = `SELECT pid FROM pg_stat_activity
		WHERE datname = current_database() AND application_name LIKE '% #%' AND query LIKE '%wait_event_type%'`
	url := storetest.URL(t, leased)
	admin := openPool(t, store.Config{URL: url})
	db := openPool(t, store.Config{
		URL: storetest.Services(t, url) + "&pool_max_conn_lifetime=200ms", Schema: leased.Name, Replicated: true,
	})
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Spawn(func() { db.TerminateFrozen(ctx, 100*time.Millisecond, slog.New(slog.DiscardHandler)) })
	require.Never(t, func() bool {
		_, err := store.Query[int](ctx, admin, watchers).One()
		return err == nil
	}, 500*time.Millisecond, 20*time.Millisecond)

	inUse, err := db.Acquire(ctx)
	require.NoError(t, err)
	defer inUse.Release()
	sessions := make(map[int]bool)
	require.Eventually(t, func() bool {
		if pid, err := store.Query[int](ctx, admin, watchers).One(); err == nil {
			sessions[pid] = true
		}
		return len(sessions) > 1
	}, 30*time.Second, 20*time.Millisecond)
}

func TestDisconnect_FailsStatementsAtOnce(t *testing.T) {
	t.Parallel()
	db := openPool(t, store.Config{URL: storetest.URL(t), MaxConns: 1})
	conn, err := db.Acquire(t.Context())
	require.NoError(t, err)
	go db.Disconnect()
	_, err = conn.Exec(t.Context(), "SELECT pg_sleep(60)")
	conn.Release()
	require.Error(t, err)
	require.Eventually(t, func() bool { return db.Ping(t.Context()) == nil }, 10*time.Second, time.Millisecond)
}

func TestOpen_ReaderAcceptsOnlyThePrimary(t *testing.T) {
	t.Parallel()
	url := storetest.Services(t, storetest.URL(t, leased)) + "&target_session_attrs=read-write"
	_, err := openPool(t, store.Config{URL: url, ReadOnly: true}).Exec(t.Context(), "CREATE TEMP TABLE t ()")
	require.Equal(t, "25006", store.Code(err), "it is read-only all the same")
}
