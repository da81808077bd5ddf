package errclass

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

func errorOf[T any](_ T, err error) error { return err }

func TestOf_FollowsTheTypeThroughWrapping(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	address := server.Listener.Addr().String()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	tooLate := func() time.Time { return server.Certificate().NotAfter.Add(time.Hour) }
	missing := filepath.Join(os.TempDir(), "no such file")

	for class, err := range map[Class]error{
		NotFound:             errorOf(os.Open(missing)),
		Refused:              errorOf(net.Dial("unix", missing)),
		WrongFileType:        errorOf(os.ReadFile(t.TempDir())),
		AddressInUse:         errorOf(net.Listen("tcp", address)),
		CertificateUntrusted: errorOf(tls.Dial("tcp", address, &tls.Config{RootCAs: x509.NewCertPool()})),
		CertificateExpired:   errorOf(tls.Dial("tcp", address, &tls.Config{RootCAs: roots, Time: tooLate})),
		CertificateName:      errorOf(tls.Dial("tcp", address, &tls.Config{RootCAs: roots, ServerName: "other"})),
		TLSRefused:           errorOf(tls.Dial("tcp", address, &tls.Config{NextProtos: []string{"other"}})),
		Unreachable:          &net.OpError{Op: "dial", Net: "tcp", Err: syscall.EACCES},
		Permission:           &net.OpError{Op: "dial", Net: "unix", Err: syscall.EACCES},
		DNS:                  &net.OpError{Op: "dial", Err: &net.DNSError{IsTimeout: true}},
		IO:                   &os.PathError{Op: "stat", Err: errCorrupted},
		DeadMount:            &os.PathError{Op: "open", Err: syscall.ENOTCONN},
		Lock:                 &pgconn.PgError{Code: "55P03"},
		Login:                nats.ErrAuthorization,
		Timeout:              context.DeadlineExceeded,
		ReadOnly:             errors.Join(context.DeadlineExceeded, syscall.EROFS),
		NotMounted:           errors.Join(syscall.ENOENT, New(NotMounted, "not mounted")),
		ServerError:          New(OfHTTP(http.StatusBadGateway), "status 502"),
	} {
		require.Equal(t, class, Of(fmt.Errorf("work: %w", err)), "%v", err)
		require.Equal(t, class, Named(string(class)), "it has advice")
		require.Equal(t, Unknown, Of(errors.New(err.Error())), "a text has no class")
	}
}

func TestOf_TellsASilentNetworkFromASilentServer(t *testing.T) {
	require.Equal(t, Unreachable, Of(&net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}))
	require.Equal(t, Timeout, Of(&net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}))
}

func TestAdvice_NoneWithoutAKnownClass(t *testing.T) {
	require.Empty(t, Of(nil).Advice())
	require.Empty(t, Of(&net.OpError{Op: "write", Err: syscall.ENOTCONN}).Advice())
	require.Empty(t, Of(&pgconn.PgError{Code: "P0001"}).Advice())
	require.Equal(t, Unknown, Named("made up"))
}
