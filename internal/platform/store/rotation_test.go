package store_test

import (
	"context"
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// reconnect returns the error of a new connection of a pool.
func reconnect(t *testing.T, db *store.DB) error {
	db.Reset()
	return db.Ping(t.Context())
}

func requireRefused(t *testing.T, err error) {
	t.Helper()
	require.True(t, store.LoginRefused(err), "%v", err)
}

func TestPool_ConnectsAtEachStepOfAPasswordRotation(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir, settings := t.TempDir(), map[string]string{"fsync": "off"}
	storetest.Server(t, dir, settings).Stop(t.Context())
	rules := []byte("local all smeshery trust\nlocal all all scram-sha-256\n")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "data", "pg_hba.conf"), rules, 0o600))
	server := storetest.Server(t, dir, settings)
	admin := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), admin, alpha))

	line := func(password string) string { return "*:*:*:smeshery_alpha:" + password + "\n" }
	ofServer, ofService := filepath.Join(t.TempDir(), "pass"), filepath.Join(t.TempDir(), "the pass")
	distribute := func(lines string) { require.NoError(t, os.WriteFile(ofService, []byte(lines), 0o600)) }
	migrate := func(lines string) {
		require.NoError(t, os.WriteFile(ofServer, []byte(lines), 0o600))
		require.NoError(t, store.SetPasswords(t.Context(), admin, ofServer, alpha))
	}
	migrate(line("first") + line("ignored"))
	distribute(line("first"))
	cfg := store.Config{URL: storetest.Services(t, admin) + "&passfile=" + url.PathEscape(ofService), Schema: "alpha"}
	db := openPool(t, cfg)

	distribute(line("second"))
	require.NoError(t, reconnect(t, db), "the file is ahead of the server")
	openPool(t, cfg) // a service restarts meanwhile
	requireRefused(t, store.CheckLogin(t.Context(), cfg.URL, "smeshery_alpha"))
	migrate(line("second"))
	require.NoError(t, reconnect(t, db))

	distribute(line("second") + line("third"))
	require.NoError(t, reconnect(t, db))
	migrate(line("third"))
	require.NoError(t, reconnect(t, db), "the server is ahead of the first line")

	distribute(line("third") + "elsewhere:*:*:smeshery_alpha:fourth\n")
	migrate(line("fourth"))
	requireRefused(t, store.CheckLogin(t.Context(), cfg.URL, "smeshery_alpha"))
	requireRefused(t, reconnect(t, db))
	distribute(line("fourth"))
	require.NoError(t, reconnect(t, db))

	server.Stop(t.Context())
	err := reconnect(t, db)
	require.Error(t, err)
	require.False(t, store.LoginRefused(err), "an outage")
}

// The server is replaced by one with another address and another CA, which also requires another client certificate.
func TestPool_ReadsAllFilesForEachConnection(t *testing.T) {
	t.Parallel()
	database, err := url.Parse(storetest.URL(t, alpha))
	require.NoError(t, err)
	dir := t.TempDir()
	install := func(name string, sources ...string) {
		var content []byte
		for _, source := range sources {
			part, err := os.ReadFile(source)
			require.NoError(t, err)
			content = append(content, part...)
		}
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	newServer := func() *certtest.CA {
		ca := certtest.New(t)
		cert, key := ca.Issue(t)
		address := encrypted(t, database, mtls.Files{CA: ca.File, Cert: cert, Key: key})
		service := "[db]\nhost=127.0.0.1\nport=" + address.Port() + "\ndbname=" + database.Path[1:] + "\n"
		require.NoError(t, os.WriteFile(dir+"/services", []byte(service), 0o600))
		cert, key = ca.Issue(t)
		install("client", key, cert)
		return ca
	}
	for _, mode := range []string{"verify-full", "verify-ca"} {
		former := newServer()
		install("ca", former.File)
		db := openPool(t, store.Config{Schema: "alpha", URL: "service=db servicefile=" + dir + "/services sslmode=" +
			mode + " sslrootcert=" + dir + "/ca sslcert=" + dir + "/client sslkey=" + dir + "/client"})
		next := newServer()
		requireRefused(t, reconnect(t, db))
		install("ca")
		requireRefused(t, reconnect(t, db))
		install("ca", former.File, next.File)
		require.NoError(t, reconnect(t, db))
	}
}

func TestLoginRefused_ByAnyHost(t *testing.T) {
	reply := func(code string) error { return &pgconn.PgError{Code: code} }
	requireRefused(t, errors.Join(reply("57P03"), reply("28P01")))
	dead, alert := &net.OpError{Op: "dial", Err: net.ErrClosed}, &net.OpError{Op: "remote error", Err: net.ErrClosed}
	requireRefused(t, errors.Join(dead, alert))
	require.False(t, store.LoginRefused(errors.Join(dead, reply("57P03"))))
	require.False(t, store.LoginRefused(errors.Join(reply("53300"), reply("28000"))))
}

func TestExecEvenIfReplaced_OpensTheDatabaseToNoOtherStatement(t *testing.T) {
	t.Parallel()
	var refusal error
	db := openPool(t, store.Config{
		URL: storetest.Services(t, storetest.URL(t, alpha)), Schema: alpha.Name,
		Admit: func(context.Context, store.Querier) error { return refusal },
	})
	refusal = store.ErrReplaced
	db.Reset()
	require.NoError(t, db.ExecEvenIfReplaced(t.Context(), "DELETE FROM thing"))
	require.ErrorIs(t, db.Ping(t.Context()), store.ErrReplaced)
}

func TestInspect_AdmitsItsSeparateConnection(t *testing.T) {
	t.Parallel()
	var refusal error
	db := openPool(t, store.Config{
		URL: storetest.Services(t, storetest.URL(t, alpha)), Schema: alpha.Name, MaxConns: 1,
		Admit: func(context.Context, store.Querier) error { return refusal },
	})
	only, err := db.Acquire(t.Context())
	require.NoError(t, err)
	defer only.Release()
	inspect := func() error { return db.Inspect(t.Context(), func(store.Querier) error { return nil }) }
	require.NoError(t, inspect())
	refusal = store.ErrReplaced
	require.ErrorIs(t, inspect(), store.ErrReplaced)
}
