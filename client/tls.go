package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// ErrCertificate means that a file of [TLS] is unreadable or invalid. It wraps the cause.
var ErrCertificate = errors.New("invalid certificate or key")

// TLS has the credentials for TLS, as files in the PEM format.
type TLS struct {
	// CAFile has the certificate authorities that may have issued the node's certificate. The default is the
	// system's authorities, which Go reads only once.
	CAFile string
	// CertFile and KeyFile identify the client to a listener that requires mutual TLS.
	CertFile, KeyFile string
	// ServerName is the name for which the node's certificate must be valid. The default is the host of the address.
	ServerName string
}

func (t TLS) options() ([]grpc.DialOption, error) {
	first, err := t.load()
	if err != nil {
		return nil, err
	}
	transport := reloadingTLS{TransportCredentials: first, files: t}
	return []grpc.DialOption{grpc.WithTransportCredentials(transport), grpc.WithAuthority(t.ServerName)}, nil
}

func (t TLS) load() (credentials.TransportCredentials, error) {
	roots, err := t.loadRoots()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	if t.CertFile != "" || t.KeyFile != "" {
		pair, err := textfile.KeyPair(t.CertFile, t.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrCertificate, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return credentials.NewTLS(config), nil
}

// loadRoots returns nil for the system's authorities.
func (t TLS) loadRoots() (*x509.CertPool, error) {
	if t.CAFile == "" {
		return nil, nil
	}
	bundle, err := textfile.Read(t.CAFile, textfile.Small)
	if err != nil {
		return nil, fmt.Errorf("%w: the CA: %w", ErrCertificate, err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		return nil, fmt.Errorf("%w: no CA in %s", ErrCertificate, t.CAFile)
	}
	return roots, nil
}

// reloadingTLS reads its files for each handshake. The callbacks of tls.Config could renew the client's certificate,
// but not the CA.
type reloadingTLS struct {
	credentials.TransportCredentials
	files TLS
}

func (r reloadingTLS) ClientHandshake(
	ctx context.Context, serverName string, conn net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	current, err := r.files.load()
	if err != nil {
		return nil, nil, err
	}
	return current.ClientHandshake(ctx, serverName, conn)
}

func (r reloadingTLS) Clone() credentials.TransportCredentials { return r }
