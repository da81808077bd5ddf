package enrollment

import (
	"bytes"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// NodeName is in the certificate of the worker listener, which so is valid at any address.
const NodeName = "smeshery-node"

const caYears = 100

var errSeed = errors.New("expected a seed of 32 bytes")

// CAName names the key of a CA. A worker sends the name of the CA that it trusts as the server name of TLS.
func CAName(ca *x509.Certificate) string { return mtls.Fingerprint(ca)[:caDigits] }

// workerCA is a CA, with its certificate for the listener.
type workerCA struct {
	*mtls.CA
	seed     []byte
	listener tls.Certificate
}

func newWorkerCA(seed []byte) (*workerCA, error) {
	if len(seed) != ed25519.SeedSize {
		return nil, errSeed
	}
	ca, err := mtls.NewCAWithKey(ed25519.NewKeyFromSeed(seed), NodeName+" CA", time.Now().AddDate(caYears, 0, 0))
	if err != nil {
		return nil, err
	}
	key, err := mtls.NewKey()
	if err != nil {
		return nil, err
	}
	cert, err := ca.Issue(mtls.ServerTemplate(NodeName, ca.Cert.NotAfter), key.Public())
	if err != nil {
		return nil, err
	}
	listener := tls.Certificate{Certificate: [][]byte{cert.Raw, ca.Cert.Raw}, PrivateKey: key}
	return &workerCA{CA: ca, seed: seed, listener: listener}, nil
}

// storeOwnCredentials lets the worker in the node's process use GPU workers. It has the key of the CA, so it needs no
// entry in the list.
func (a *workerCA) storeOwnCredentials(dir string) error {
	own := Worker{Server: NodeName, Role: contract.StorageRole}
	cert, err := a.Issue(own.template("", a.Cert.NotAfter), a.Key.Public())
	if err != nil {
		return err
	}
	_, err = StoreCredentials(dir, a.Key, mtls.EncodeCertificates(cert, a.Cert))
	return err
}

func loadCAs(path string) (all []*workerCA, _ error) {
	var seeds [][]byte
	if err := readJSON(path, &seeds); err != nil {
		return nil, err
	}
	for _, seed := range seeds {
		ca, err := newWorkerCA(seed)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		all = append(all, ca)
	}
	return all, nil
}

// SetCA lets the CA with a seed of 32 bytes issue all further certificates. The older CAs stay, so that a worker that
// was switched off still recognizes the node. Their keys admit no worker, because only the list does.
func (r *Registry) SetCA(seed []byte) (changed bool, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.cas) > 0 && bytes.Equal(r.currentCA().seed, seed) {
		return false, nil
	}
	ca, err := newWorkerCA(seed)
	if err != nil {
		return false, err
	}
	if err := ca.storeOwnCredentials(r.dir); err != nil {
		return false, err
	}
	seeds := [][]byte{seed}
	for _, older := range r.cas {
		seeds = append(seeds, older.seed)
	}
	if err := writeJSON(filepath.Join(r.dir, caFile), seeds); err != nil {
		return false, err
	}
	r.cas = slices.Insert(r.cas, 0, ca)
	return true, nil
}

// currentCA needs r.mu.
func (r *Registry) currentCA() *workerCA { return r.cas[0] }

// ListenerCertificate returns the listener's certificate from the CA with a CAName, or else from the current CA. Its
// chain ends with the CA.
func (r *Registry) ListenerCertificate(caName string) *tls.Certificate {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ca := range r.cas {
		if CAName(ca.Cert) == caName {
			return &ca.listener
		}
	}
	return &r.currentCA().listener
}

func (r *Registry) roots() *x509.CertPool {
	r.mu.Lock()
	defer r.mu.Unlock()
	pool := x509.NewCertPool()
	for _, ca := range r.cas {
		pool.AddCert(ca.Cert)
	}
	return pool
}
