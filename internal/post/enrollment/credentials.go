package enrollment

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// The files in the data directory of a worker.
const (
	// CredentialsFile has the worker's key, its certificate, and the node's CA.
	CredentialsFile = "login.pem"
	// joiningFile has the key of a join that has not succeeded yet.
	joiningFile = "joining.pem"
)

// renewalAge is the age of a certificate at which it is renewed. So a worker may be switched off for eleven months.
const renewalAge = 30 * 24 * time.Hour

// chainLength counts the certificate of a worker or of the listener, and the CA.
const chainLength = 2

// ErrChain means that certificates are not one of a worker or a listener, followed by its CA.
var ErrChain = errors.New("expected a certificate and its CA")

// Credentials are what a worker shows to its node, and what it expects of the node.
type Credentials struct {
	tls.Certificate
	CA *x509.Certificate
}

// LoadCredentials reads the credentials in a worker's data directory. The error is fs.ErrNotExist if it has not joined.
func LoadCredentials(dir string) (*Credentials, error) {
	path := filepath.Join(dir, CredentialsFile)
	pair, err := tls.LoadX509KeyPair(path, path)
	if err == nil && len(pair.Certificate) != chainLength {
		err = ErrChain
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	mtls.Files{Cert: path}.Watch()
	ca, err := x509.ParseCertificate(pair.Certificate[1])
	return &Credentials{Certificate: pair, CA: ca}, err
}

// Name returns the name of the worker.
func (l *Credentials) Name() string { return l.Leaf.Subject.CommonName }

// IsFrom reports whether the worker has joined with a token.
func (l *Credentials) IsFrom(token Token) bool { return l.Leaf.Subject.SerialNumber == token.id() }

// Trusts reports whether a certificate is the CA of the worker's node. Each replica of a node has a certificate
// of its own for the same key.
func (l *Credentials) Trusts(ca *x509.Certificate) bool {
	return mtls.Fingerprint(ca) == mtls.Fingerprint(l.CA)
}

// NeedsRenewal reports whether the certificate is old enough to be replaced.
func (l *Credentials) NeedsRenewal(now time.Time) bool {
	return l.Leaf.NotAfter.Sub(now) < certificateLifetime-renewalAge
}

// JoiningKey returns a self-signed certificate with the key for a join. The key stays the same until StoreCredentials,
// so that a join can be repeated after a crash.
func JoiningKey(dir string) (tls.Certificate, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return tls.Certificate{}, err
	}
	own, err := loadCA(filepath.Join(dir, joiningFile), nil)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("%s: %w", filepath.Join(dir, joiningFile), err)
	}
	return tls.Certificate{Certificate: [][]byte{own.Cert.Raw}, PrivateKey: own.Key}, nil
}

// StoreCredentials replaces the credentials by a key, and the chain in PEM that the node has returned for that key.
func StoreCredentials(dir string, key crypto.PrivateKey, chain []byte) (*Credentials, error) {
	encodedKey, err := mtls.EncodeKey(key)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(chain, encodedKey)
	if err != nil || len(pair.Certificate) != chainLength {
		return nil, errors.Join(ErrChain, err)
	}
	if err := atomicfile.Replace(filepath.Join(dir, CredentialsFile), append(encodedKey, chain...), 0o600); err != nil {
		return nil, err
	}
	if err := os.Remove(filepath.Join(dir, joiningFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return LoadCredentials(dir)
}
