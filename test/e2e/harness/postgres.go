package harness

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// Postgres is an external database server.
type Postgres struct {
	t      *testing.T
	cfg    postgres.Config
	server *postgres.Server
}

// Name implements Server.
func (p *Postgres) Name() string { return "postgres" }

// Start implements Server.
func (p *Postgres) Start() {
	p.t.Helper()
	server, err := postgres.Start(p.t.Context(), p.cfg)
	require.NoError(p.t, err)
	p.server = server
}

// Stop implements Server.
func (p *Postgres) Stop() { p.server.Stop(p.t.Context()) }

// Configure changes settings of the running server.
func (p *Postgres) Configure(changes ...string) {
	p.t.Helper()
	ctx := p.t.Context()
	conn, err := pgx.Connect(ctx, p.URL())
	require.NoError(p.t, err)
	defer conn.Close(ctx)
	for _, change := range changes {
		_, err = conn.Exec(ctx, "ALTER SYSTEM "+change)
		require.NoError(p.t, err)
	}
	_, err = conn.Exec(ctx, "SELECT pg_reload_conf()")
	require.NoError(p.t, err)
}

// Admin connects as the superuser until the test ends.
func (p *Postgres) Admin() *store.DB { return storetest.Open(p.t, p.URL(), "") }

// URL has the credentials of the superuser.
func (p *Postgres) URL() string { return p.server.URL(p.server.Database()) }
