package mtls

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"time"
)

// CA is a self-signed certificate with its key.
type CA struct {
	Cert *x509.Certificate
	Key  crypto.Signer
}

// NewCA generates a CA.
func NewCA(name string, expires time.Time) (*CA, error) {
	key, err := NewKey()
	if err != nil {
		return nil, err
	}
	return NewCAWithKey(key, name, expires)
}

// NewCAWithKey returns a CA with a given key.
func NewCAWithKey(key crypto.Signer, name string, expires time.Time) (_ *CA, err error) {
	own := template(name, expires)
	own.IsCA = true
	own.BasicConstraintsValid = true
	own.KeyUsage |= x509.KeyUsageCertSign
	a := &CA{Cert: own, Key: key}
	a.Cert, err = a.Issue(own, key.Public())
	return a, err
}

// Issue signs a certificate for a public key.
func (a *CA) Issue(template *x509.Certificate, key crypto.PublicKey) (*x509.Certificate, error) {
	signed, err := x509.CreateCertificate(rand.Reader, template, a.Cert, key, a.Key)
	if err != nil {
		return nil, fmt.Errorf("create certificate: %w", err)
	}
	return x509.ParseCertificate(signed)
}

// ServerTemplate describes a certificate that only a server with a name can use.
func ServerTemplate(name string, expires time.Time) *x509.Certificate {
	t := template(name, expires)
	t.DNSNames = []string{name}
	t.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	return t
}

// ClientTemplate describes a certificate that only a client can use.
func ClientTemplate(name string, expires time.Time) *x509.Certificate {
	t := template(name, expires)
	t.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	return t
}

// template is valid since yesterday, for machines whose clocks are behind.
func template(name string, expires time.Time) *x509.Certificate {
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, KeyUsage: x509.KeyUsageDigitalSignature,
		NotBefore: time.Now().AddDate(0, 0, -1), NotAfter: expires,
	}
}

// NewKey generates the key for a certificate.
func NewKey() (crypto.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate key: %w", err)
	}
	return key, nil
}

// Fingerprint names the key of a certificate, in 64 hexadecimal digits. A renewal for the same key does not change it.
func Fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// EncodeKey returns a private key as PEM.
func EncodeKey(key crypto.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

// EncodeCertificates returns certificates as PEM.
func EncodeCertificates(certs ...*x509.Certificate) (encoded []byte) {
	for _, cert := range certs {
		encoded = append(encoded, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})...)
	}
	return encoded
}
