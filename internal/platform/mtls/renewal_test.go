package mtls_test

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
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

func TestLoadGRPC_FollowsTheFileOfCAs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own, oldCA, newCA := certtest.New(t), certtest.New(t), certtest.New(t)
		files := mtls.Files{CA: filepath.Join(t.TempDir(), "bundle")}
		files.Cert, files.Key = own.Issue(t)
		trust := func(cas ...*certtest.CA) {
			var bundle []byte
			for _, ca := range cas {
				content, err := os.ReadFile(ca.File)
				require.NoError(t, err)
				bundle = append(bundle, content...)
			}
			require.NoError(t, os.WriteFile(files.CA, bundle, 0o600))
		}
		trust(oldCA)
		server, err := files.LoadGRPC()
		require.NoError(t, err)
		connect := func(ca *certtest.CA) (net.Conn, error) {
			near, far := net.Pipe()
			t.Cleanup(func() { near.Close() })
			client := ca.Client(t, own)
			go func() {
				if conn, _, err := client.ClientHandshake(t.Context(), "localhost", far); err == nil {
					io.Copy(io.Discard, conn)
				}
			}()
			near.SetDeadline(time.Now().Add(time.Hour)) // a pipe has no buffer for the alert of a refusal
			conn, _, err := server.ServerHandshake(near)
			return conn, err
		}
		staysOpen := func(conn net.Conn) bool {
			conn.SetReadDeadline(time.Now().Add(90 * time.Second))
			_, err := conn.Read(make([]byte, 1))
			return errors.Is(err, os.ErrDeadlineExceeded)
		}

		trust(oldCA, newCA)
		ofNew, err := connect(newCA)
		require.NoError(t, err)

		trust() // as while the file is written
		ofOld, err := connect(oldCA)
		require.NoError(t, err)
		require.True(t, staysOpen(ofOld))

		trust(newCA)
		require.False(t, staysOpen(ofOld))
		require.True(t, staysOpen(ofNew))
		_, err = connect(oldCA)
		require.ErrorContains(t, err, "unknown authority")
	})
}
