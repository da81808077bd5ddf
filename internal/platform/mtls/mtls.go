package mtls

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/textfile"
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
	currentPair, err := diskwatch.LastValid(f.readPair)
	if err != nil {
		return nil, err
	}
	currentCAs, err := diskwatch.LastValid(func() (*x509.CertPool, error) { return CertPool(f.CA) })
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

func (f Files) readPair() (tls.Certificate, error) {
	pair, err := textfile.KeyPair(f.Cert, f.Key)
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
	pem, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrCA, err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%w: no certificate in %s", ErrCA, path)
	}
	return pool, nil
}
