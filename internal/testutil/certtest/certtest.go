package certtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/credentials"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// CA is a certificate authority.
type CA struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	// File is the path of its certificate.
	File string
	// CommonName is the subject's name in the certificates that it issues.
	CommonName string
	// Addresses are those for which these certificates are valid.
	Addresses []net.IP
}

// New creates a CA with a self-signed certificate.
func New(t *testing.T) *CA {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	cert := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "ca"}, NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, cert, cert, &key.PublicKey, key)
	require.NoError(t, err)
	cert, err = x509.ParseCertificate(der)
	require.NoError(t, err)
	a := &CA{cert, key, filepath.Join(t.TempDir(), "ca.pem"), "localhost", []net.IP{net.IPv4(127, 0, 0, 1)}}
	writePEM(t, a.File, "CERTIFICATE", der)
	return a
}

func writePEM(t *testing.T, path, kind string, der []byte) {
	require.NoError(t, atomicfile.Create(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
}

// Issue creates a certificate for clients and servers on this machine, and returns its files.
func (a *CA) Issue(t *testing.T) (certFile, keyFile string) {
	return a.IssueUntil(t, time.Now().AddDate(1, 0, 0))
}

// IssueUntil is Issue with the time at which the certificate expires.
func (a *CA) IssueUntil(t *testing.T, end time.Time) (certFile, keyFile string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	cert := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: a.CommonName}, NotAfter: end,
		DNSNames: []string{"localhost"}, IPAddresses: a.Addresses,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, cert, a.cert, &key.PublicKey, a.key)
	require.NoError(t, err)
	raw, err := x509.MarshalECPrivateKey(key)
	require.NoError(t, err)
	dir := t.TempDir()
	certFile = filepath.Join(dir, "cert.pem")
	keyFile = filepath.Join(dir, "key.pem")
	writePEM(t, certFile, "CERTIFICATE", der)
	writePEM(t, keyFile, "EC PRIVATE KEY", raw)
	return certFile, keyFile
}

// Client returns credentials that trust the server's CA. They have a certificate of a, unless it
// is nil.
func (a *CA) Client(t *testing.T, server *CA) credentials.TransportCredentials {
	roots := x509.NewCertPool()
	roots.AddCert(server.cert)
	cfg := &tls.Config{RootCAs: roots, ServerName: "localhost", MinVersion: tls.VersionTLS12}
	if a != nil {
		certFile, keyFile := a.Issue(t)
		local, err := tls.LoadX509KeyPair(certFile, keyFile)
		require.NoError(t, err)
		cfg.Certificates = []tls.Certificate{local}
	}
	return credentials.NewTLS(cfg)
}
