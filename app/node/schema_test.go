package node_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

const nextMigration = `INSERT INTO activation.schema_version (part, version, name, sum, oldest)
	SELECT part, max(version) + 1, 'next', '', 1 FROM activation.schema_version GROUP BY part`

// A process refuses a newer schema, even that of another service. One that was cut off during the migration ends when
// it connects again.
func TestStart_NewerSchema(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, node.Schemas()...)
	owner, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = owner.Close(context.Background()) }()
	cfg := node.Config{
		DatabaseURL: storetest.Services(t, url), Network: network.Fastnet(), Targets: []string{contract.StateService},
	}
	running, err := node.Start(t.Context(), cfg)
	require.NoError(t, err)
	defer running.Stop(t.Context())

	_, err = owner.Exec(t.Context(), nextMigration)
	require.NoError(t, err)
	_, err = node.Start(t.Context(), cfg)
	require.ErrorIs(t, err, store.ErrSchemaTooNew)

	_, err = owner.Exec(t.Context(), `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
		WHERE datname = current_database() AND pid <> pg_backend_pid()`)
	require.NoError(t, err)
	require.Eventually(t, func() bool { return running.Err() != nil }, time.Minute, 20*time.Millisecond)
	require.ErrorIs(t, running.Err(), store.ErrSchemaTooNew)
}

func TestStart_SomeServicesDoNotMigrate(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, node.Schemas()...)
	owner, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = owner.Close(context.Background()) }()
	_, err = owner.Exec(t.Context(), "DROP SCHEMA poet CASCADE")
	require.NoError(t, err)
	_, err = node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, url), AdminURL: url,
		Network: network.Fastnet(), Targets: []string{contract.StateService},
	})
	require.ErrorIs(t, err, store.ErrSchemaTooOld)
}
