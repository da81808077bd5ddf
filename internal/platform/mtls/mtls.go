package mtls

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
)

// Errors of Load. They wrap the error of the operating system or the parser.
var (
	ErrPair = errors.New("invalid certificate or key")
	ErrCA   = errors.New("invalid CA certificate")
)

// Files are paths of PEM files. All are required.
type Files struct {
	// CA is the certificate of the CA for the other side's certificates.
	CA string
	// Cert and Key identify this side.
	Cert, Key string
}

// Load returns the configuration of a server that requires client certificates of the CA. It reads
// its own certificate for each connection, so that a renewal needs no restart.
func (f Files) Load() (*tls.Config, error) {
	c, err := f.read()
	if err != nil {
		return nil, err
	}
	const rereadsCA = false // a server keeps the CA that it has read at its start
	f.watch(rereadsCA)
	var last atomic.Pointer[tls.Certificate]
	last.Store(&c.Certificates[0])
	c.Certificates = nil
	c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		// It fails while only one of the files is replaced.
		if pair, err := tls.LoadX509KeyPair(f.Cert, f.Key); err == nil {
			last.Store(&pair)
		}
		return last.Load(), nil
	}
	return c, nil
}

func (f Files) read() (*tls.Config, error) {
	pair, err := tls.LoadX509KeyPair(f.Cert, f.Key)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPair, err)
	}
	pool, err := CertPool(f.CA)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		Certificates: []tls.Certificate{pair}, ClientCAs: pool, VerifyConnection: watchPeer,
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12,
	}, nil
}

// LoadClient returns the configuration of a client that requires a certificate of the CA for a name.
func (f Files) LoadClient(serverName string) (*tls.Config, error) {
	c, err := f.read()
	if err != nil {
		return nil, err
	}
	f.Watch()
	return &tls.Config{
		Certificates: c.Certificates, RootCAs: c.ClientCAs, ServerName: serverName, MinVersion: c.MinVersion,
		VerifyConnection: watchPeer,
	}, nil
}

// CertPool reads CA certificates from a PEM file.
func CertPool(path string) (*x509.CertPool, error) {
	pem, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrCA, err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%w: no certificate in %s", ErrCA, path)
	}
	return pool, nil
}
