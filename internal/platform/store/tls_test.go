package store_test

import (
	"crypto/tls"
	"io"
	"net"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

// encrypted returns a TLS proxy for a server on a Unix socket, which requires client
// certificates. It negotiates TLS like Postgres: the client sends 8 bytes, the server "S".
func encrypted(t *testing.T, server *url.URL, files mtls.Files) *url.URL {
	t.Helper()
	cfg, err := files.Load()
	require.NoError(t, err)
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	socket := server.Query().Get("host") + "/.s.PGSQL.5432"
	go func() {
		for {
			plain, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer plain.Close()
				if _, err := io.ReadFull(plain, make([]byte, 8)); err != nil {
					return
				}
				if _, err := plain.Write([]byte("S")); err != nil {
					return
				}
				client := tls.Server(plain, cfg)
				if client.Handshake() != nil {
					return
				}
				postgres, err := net.Dial("unix", socket)
				if err != nil {
					return
				}
				defer postgres.Close()
				go func() {
					defer postgres.Close()
					_, _ = io.Copy(postgres, client)
				}()
				_, _ = io.Copy(client, postgres)
			}()
		}
	}()
	return &url.URL{Scheme: "postgres", Host: l.Addr().String(), Path: server.Path}
}

func TestOpen_PrivateCA(t *testing.T) {
	t.Parallel()
	server, err := url.Parse(storetest.URL(t, alpha))
	require.NoError(t, err)
	ca, foreign := certtest.New(t), certtest.New(t)
	cert, key := ca.Issue(t)
	address := encrypted(t, server, mtls.Files{CA: ca.File, Cert: cert, Key: key})
	cert, key = ca.Issue(t)
	with := func(ca, cert, key string) string {
		u := *address
		u.RawQuery = url.Values{
			"sslmode": {"verify-full"}, "sslrootcert": {ca}, "sslcert": {cert}, "sslkey": {key},
		}.Encode()
		return u.String()
	}
	open := func(url string) error {
		db, err := store.Open(t.Context(), store.Config{URL: url, Schema: "alpha"})
		if err == nil {
			err = store.Check(t.Context(), db, alpha)
			db.Close()
		}
		return err
	}
	require.NoError(t, open(with(ca.File, cert, key)), "login as the service's role")
	require.ErrorContains(t, open(with(foreign.File, cert, key)), "certificate signed by unknown authority")
	cert, key = foreign.Issue(t)
	require.Error(t, open(with(ca.File, cert, key)), "the server requires a certificate of its CA")

	// The URL for smeshery node migrate, without its user, is the URL of the services.
	cert, key = ca.Issue(t)
	owner := with(ca.File, cert, key) + "&user=" + server.Query().Get("user")
	require.NoError(t, store.Migrate(t.Context(), owner, alpha))
	services, err := store.WithoutUser(owner)
	require.NoError(t, err)
	require.NoError(t, open(services))
}
