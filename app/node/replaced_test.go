package node_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// A restore recreates all tables. What a service has read from the old ones may no longer exist.
func TestServices_RestartWithAReplacedDatabase(t *testing.T) {
	t.Parallel()
	url, starts := storetest.URL(t, node.Schemas()...), make(chan struct{}, 9)
	n, err := node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, url), Network: network.Fastnet(), Seed: []byte("seed"),
		Targets: []string{contract.ActivationService}, Now: time.Now,
		Log: slog.New(slog.NewTextHandler(watchedLog{"activation ready", func() { starts <- struct{}{} }}, nil)),
	})
	require.NoError(t, err)
	defer n.Stop(context.WithoutCancel(t.Context()))
	<-starts
	_, err = storetest.Open(t, url, "").Exec(t.Context(), "CREATE TABLE public.schema_version ()")
	require.NoError(t, err)
	<-starts
	require.NoError(t, n.Err())
}

// The former database still runs, so only a new connection can notice that the name leads elsewhere.
func TestServices_NeverUseTwoDatabases(t *testing.T) {
	t.Parallel()
	file, starts := filepath.Join(t.TempDir(), "services"), make(chan struct{}, 9)
	pointToNewDatabase := func() string {
		to, err := pgconn.ParseConfig(storetest.URL(t, node.Schemas()...))
		require.NoError(t, err)
		require.NoError(t, atomicfile.Replace(file, []byte("[db]\nhost="+to.Host+"\ndbname="+to.Database), 0o600))
		return to.Database
	}
	pointToNewDatabase()
	n, err := node.Start(t.Context(), node.Config{
		DatabaseURL: "service=db servicefile=" + file, Network: network.Fastnet(), Seed: []byte("seed"),
		Targets: []string{contract.ActivationService}, Now: time.Now,
		Log: slog.New(slog.NewTextHandler(watchedLog{"activation ready", func() { starts <- struct{}{} }}, nil)),
	})
	require.NoError(t, err)
	defer n.Stop(context.WithoutCancel(t.Context()))
	<-starts
	former := n.PoolOf(contract.ActivationService)
	former.Reset()
	require.NoError(t, former.Ping(t.Context()), "a new connection to the same database")

	next := pointToNewDatabase()
	former.Reset()
	require.Error(t, former.Ping(t.Context()))
	<-starts
	for _, db := range []*store.DB{n.DB(), n.PoolOf(contract.ActivationService)} {
		name, err := store.Query[string](t.Context(), db, "SELECT current_database()").One()
		require.NoError(t, err)
		require.Equal(t, next, name)
	}
}
