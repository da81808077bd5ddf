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
	// joiningFile has the key of a join or a renewal that has not succeeded yet.
	joiningFile = "joining.pem"
	peersFile   = "peers.json"
	scryptFile  = "scrypt.json"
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

// Worker returns the server and the role in the certificate.
func (l *Credentials) Worker() Worker { return workerOf(l.Leaf) }

// IsFrom reports whether the worker has joined with a token.
func (l *Credentials) IsFrom(token Token) bool { return l.Leaf.Subject.SerialNumber == token.id() }

// NeedsRenewal reports whether the certificate is old enough to be replaced.
func (l *Credentials) NeedsRenewal(now time.Time) bool {
	return l.Leaf.NotAfter.Sub(now) < certificateLifetime-renewalAge
}

// JoiningKey returns a self-signed certificate with a new key. The key stays the same until StoreCredentials, so that a
// join can be repeated after a crash.
func JoiningKey(dir string) (tls.Certificate, error) {
	path := filepath.Join(dir, joiningFile)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := createSelfSigned(path); err != nil {
			return tls.Certificate{}, err
		}
	}
	pair, err := tls.LoadX509KeyPair(path, path)
	if err != nil {
		return pair, fmt.Errorf("%s: %w", path, err)
	}
	return pair, nil
}

func createSelfSigned(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	own, err := mtls.NewCA("joining worker", time.Now().Add(certificateLifetime))
	if err != nil {
		return err
	}
	key, err := mtls.EncodeKey(own.Key)
	if err != nil {
		return err
	}
	return atomicfile.Create(path, append(key, mtls.EncodeCertificates(own.Cert)...), 0o600)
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
