package mtls

import (
	"crypto/x509"
	"errors"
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
// other side. The key of their CA is discarded, so that there is never a third certificate.
func NewPair(serverName string) (server, client PEM, err error) {
	const years = 10
	ca, err := NewCA(serverName+" CA", time.Now().AddDate(years, 0, 0))
	if err != nil {
		return server, client, err
	}
	if server, err = ca.issueWithKey(ServerTemplate(serverName, ca.Cert.NotAfter)); err == nil {
		client, err = ca.issueWithKey(ClientTemplate(serverName+" client", ca.Cert.NotAfter))
	}
	return server, client, err
}

func (a *CA) issueWithKey(template *x509.Certificate) (PEM, error) {
	key, err := NewKey()
	if err != nil {
		return PEM{}, err
	}
	cert, err := a.Issue(template, key.Public())
	if err != nil {
		return PEM{}, err
	}
	private, err := EncodeKey(key)
	return PEM{CA: EncodeCertificates(a.Cert), Cert: EncodeCertificates(cert), Key: private}, err
}
