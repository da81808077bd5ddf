package mtls_test

import (
	"crypto/tls"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

func TestLoad_ServesRenewedCertificate(t *testing.T) {
	ca := certtest.New(t)
	files := mtls.Files{CA: ca.File}
	files.Cert, files.Key = ca.IssueUntil(t, time.Now().Add(-time.Hour))
	server, err := files.Load()
	require.NoError(t, err)
	client, err := files.LoadClient("127.0.0.1") // an address is not sent as the server's name
	require.NoError(t, err)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", server)
	require.NoError(t, err)
	defer listener.Close()
	dial := func() error {
		go func() {
			if conn, err := listener.Accept(); err == nil {
				conn.Read(make([]byte, 1))
				conn.Close()
			}
		}()
		conn, err := tls.Dial("tcp", listener.Addr().String(), client)
		if err == nil {
			conn.Close()
		}
		return err
	}
	cert, key := ca.Issue(t)
	require.NoError(t, os.Rename(cert, files.Cert))
	require.ErrorContains(t, dial(), "expired")
	require.NoError(t, os.Rename(key, files.Key))
	require.NoError(t, dial())
}
