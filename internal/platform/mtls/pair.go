package mtls

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// In returns the files of a directory, by the names that they have in a TLS Secret of Kubernetes.
func In(dir string) Files {
	return Files{
		CA: filepath.Join(dir, "ca.crt"), Cert: filepath.Join(dir, "tls.crt"), Key: filepath.Join(dir, "tls.key"),
	}
}

// PEM has the contents of Files.
type PEM struct{ CA, Cert, Key []byte }

// Write creates a directory with the files of In. It replaces no file.
func (p PEM) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f := In(dir)
	if err := atomicfile.Create(f.Key, p.Key, 0o600); err != nil {
		return err
	}
	return errors.Join(atomicfile.Create(f.Cert, p.Cert, 0o644), atomicfile.Create(f.CA, p.CA, 0o644))
}

// NewPair returns certificates for ten years, for servers with a name and for their clients. Neither is valid for the
// other side. The key of their authority is discarded, so that there is never a third certificate.
func NewPair(serverName string) (server, client PEM, err error) {
	ca := template(serverName + " CA")
	ca.IsCA = true
	ca.BasicConstraintsValid = true
	ca.KeyUsage = x509.KeyUsageCertSign
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return server, client, fmt.Errorf("generate key: %w", err)
	}
	caCert, err := x509.CreateCertificate(rand.Reader, ca, ca, &caKey.PublicKey, caKey)
	if err != nil {
		return server, client, fmt.Errorf("create certificate: %w", err)
	}
	serving := template(serverName)
	dialing := template(serverName + " client")
	serving.DNSNames = []string{serverName}
	serving.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	dialing.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if server, err = issue(serving, ca, caKey); err == nil {
		client, err = issue(dialing, ca, caKey)
	}
	server.CA = encode("CERTIFICATE", caCert)
	client.CA = encode("CERTIFICATE", caCert)
	return server, client, err
}

// template is valid since yesterday, for machines whose clocks are behind.
func template(name string) *x509.Certificate {
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, KeyUsage: x509.KeyUsageDigitalSignature,
		NotBefore: time.Now().AddDate(0, 0, -1), NotAfter: time.Now().AddDate(10, 0, 0),
	}
}

func issue(cert, ca *x509.Certificate, caKey *ecdsa.PrivateKey) (PEM, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return PEM{}, fmt.Errorf("generate key: %w", err)
	}
	signed, err := x509.CreateCertificate(rand.Reader, cert, ca, &key.PublicKey, caKey)
	if err != nil {
		return PEM{}, fmt.Errorf("create certificate: %w", err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	return PEM{Cert: encode("CERTIFICATE", signed), Key: encode("PRIVATE KEY", private)}, err
}

func encode(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
