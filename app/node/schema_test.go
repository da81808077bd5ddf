package node_test

import (
	"bytes"
	"context"
	"log/slog"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// A process starts on a schema of a newer release only if that is compatible, even if the
// schema belongs to another service.
func TestStart_NewerSchema(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, node.Schemas()...)
	owner, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = owner.Close(context.Background()) }()
	var log bytes.Buffer
	start := func() error {
		n, err := node.Start(t.Context(), node.Config{
			DatabaseURL: storetest.Services(t, url),
			Network:     network.Fastnet(), Targets: []string{contract.StateService},
			Log: slog.New(slog.NewTextHandler(&log, nil)),
		})
		if err == nil {
			n.Stop(t.Context())
		}
		return err
	}
	_, err = owner.Exec(t.Context(), `INSERT INTO activation.schema_version (part, version, name, sum, oldest)
		SELECT part, max(version) + 1, 'next', '', 1 FROM activation.schema_version GROUP BY part`)
	require.NoError(t, err)
	require.NoError(t, start())
	require.Equal(t, 1, bytes.Count(log.Bytes(), []byte("migrated by a newer release")), log.String())
	require.Contains(t, log.String(), "schemas=[activation]")

	_, err = owner.Exec(t.Context(), "UPDATE activation.schema_version SET oldest = version WHERE name = 'next'")
	require.NoError(t, err)
	require.ErrorIs(t, start(), store.ErrSchemaTooNew)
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
