package dialer

import (
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
)

func get(transport *Transport, address string) (string, error) {
	reply, err := (&http.Client{Transport: transport}).Get(address)
	if err != nil {
		return "", err
	}
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	return string(body), err
}

func TestTransport_LeavesAReplacedServerThatStillReplies(t *testing.T) {
	start := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) }))
		t.Cleanup(s.Close)
		return s.Listener.Addr().String()
	}
	var resolved atomic.Value
	transport := &Transport{Configure: func(pool *http.Transport) {
		pool.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return New().DialContext(ctx, network, resolved.Load().(string))
		}
	}}
	defer transport.CloseIdleConnections()
	expect := func(name string) {
		body, err := get(transport, "http://localhost")
		require.NoError(t, err)
		require.Equal(t, name, body)
	}
	resolved.Store(start("old"))
	expect("old")
	resolved.Store(start("new"))
	expect("old")
	transport.plain.expires = transport.plain.expires.Add(-poolLifetime)
	expect("new")
}

func TestTransport_FollowsTheCAsOfTheSystem(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	file := filepath.Join(t.TempDir(), "bundle")
	t.Setenv("SSL_CERT_FILE", file)
	var transport Transport
	defer transport.CloseIdleConnections()
	getWith := func(cas ...*x509.Certificate) error {
		require.NoError(t, os.WriteFile(file, mtls.EncodeCertificates(cas...), 0o600))
		_, err := get(&transport, server.URL)
		return err
	}
	require.ErrorContains(t, getWith(), "unknown authority")
	require.NoError(t, getWith(server.Certificate()))
	require.ErrorContains(t, getWith(), "unknown authority")
}
