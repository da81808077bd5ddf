package mtls

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync"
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

// Load returns the configuration of a server that requires client certificates of the CA. It reads the files again for
// each connection, so that a renewal needs no restart.
func (f Files) Load() (*tls.Config, error) {
	currentPair, err := lastValid(f.readPair)
	if err != nil {
		return nil, err
	}
	currentCAs, err := lastValid(func() (*x509.CertPool, error) { return CertPool(f.CA) })
	if err != nil {
		return nil, err
	}
	f.Watch()
	config := &tls.Config{
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12, VerifyConnection: watchPeer,
		SessionTicketsDisabled: true, // a resumed session would continue with the old certificates
	}
	config.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		current := config.Clone() // it has what the caller has changed, such as the protocols
		current.Certificates = []tls.Certificate{currentPair()}
		current.ClientCAs = currentCAs()
		return current, nil
	}
	return config, nil
}

// lastValid returns a function that calls read, and returns its last result without an error. Reading fails for a
// moment during each renewal, such as while a certificate is replaced and its key is not. The first read must succeed.
func lastValid[T any](read func() (T, error)) (func() T, error) {
	last, err := read()
	if err != nil {
		return nil, err
	}
	var mu sync.Mutex // it also keeps a flood of connections from opening a file for each of them
	return func() T {
		mu.Lock()
		defer mu.Unlock()
		if current, err := read(); err == nil {
			last = current
		}
		return last
	}, nil
}

func (f Files) readPair() (tls.Certificate, error) {
	pair, err := tls.LoadX509KeyPair(f.Cert, f.Key)
	if err != nil {
		return pair, fmt.Errorf("%w: %w", ErrPair, err)
	}
	return pair, nil
}

// LoadClient returns the configuration of a client that requires a certificate of the CA for a name. Call it for each
// connection, so that a renewal needs no restart.
func (f Files) LoadClient(serverName string) (*tls.Config, error) {
	pair, err := f.readPair()
	if err != nil {
		return nil, err
	}
	roots, err := CertPool(f.CA)
	if err != nil {
		return nil, err
	}
	f.Watch()
	return &tls.Config{
		Certificates: []tls.Certificate{pair}, RootCAs: roots, ServerName: serverName, MinVersion: tls.VersionTLS12,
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
