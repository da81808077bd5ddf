package store_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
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

// elsewhere returns a loopback address under a name that is not loopback. Linux connects 0.0.0.0 to 127.0.0.1.
func elsewhere(address string) string { return strings.Replace(address, "127.0.0.1", "0.0.0.0", 1) }

func login(t *testing.T, url string) error {
	conn, err := store.Connect(t.Context(), url)
	if err != nil {
		return err
	}
	return conn.Close(t.Context())
}

func TestConnect_VerifiesOtherMachines(t *testing.T) {
	t.Parallel()
	server, err := url.Parse(storetest.URL(t, alpha))
	require.NoError(t, err)
	ca := certtest.New(t)
	proxy := func() string {
		cert, key := ca.Issue(t)
		return fmt.Sprintf("%s?user=%s&sslcert=%s&sslkey=%s",
			encrypted(t, server, mtls.Files{CA: ca.File, Cert: cert, Key: key}), server.Query().Get("user"), cert, key)
	}
	local := proxy()
	trusted := "&sslrootcert=" + ca.File
	require.NoError(t, login(t, local), "loopback needs no trusted certificate")
	require.NoError(t, login(t, elsewhere(local)+"&sslmode=prefer"))
	require.ErrorAs(t, login(t, elsewhere(local)+trusted), new(x509.HostnameError))

	ca.Addresses = []net.IP{net.IPv4zero}
	remote := elsewhere(proxy())
	require.NoError(t, login(t, remote+trusted))
	err = login(t, remote)
	require.ErrorAs(t, err, new(x509.UnknownAuthorityError))
	require.ErrorIs(t, err, store.ErrUnverified)
}

func TestConnect_SendsNothingToAnotherMachineWithoutTLS(t *testing.T) {
	t.Parallel()
	pid := os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 192+pid>>16, pid>>8&255, pid&255)
	storetest.Server(t, t.TempDir(), map[string]string{"listen_addresses": host, "fsync": "off"})
	local := "postgres://nobody@" + host + "/postgres"
	// One host beyond loopback is enough. Nothing listens at the second one.
	remote := "postgres://nobody@" + host + ":5432," + elsewhere(porttest.Reserve(t)) + "/postgres"
	reachesLogin := func(url string) bool { return store.Code(login(t, url)) != "" }
	require.True(t, reachesLogin(local))
	require.True(t, reachesLogin(remote+"?sslmode=disable"))
	require.False(t, reachesLogin(remote))
	_, err := store.Open(t.Context(), store.Config{URL: remote})
	require.ErrorIs(t, err, store.ErrUnverified)
}
