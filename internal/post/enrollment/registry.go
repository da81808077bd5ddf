package enrollment

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// NodeName is in the certificate of the worker listener, which so is valid at any address.
const NodeName = "smeshery-node"

// The files of a registry.
const (
	caFile      = "authority.pem"
	workersFile = "workers.json"
)

const (
	invitationLifetime  = 24 * time.Hour
	certificateLifetime = 365 * 24 * time.Hour
	caYears             = 100
)

// Errors of a Registry. Their texts are for the operator of the worker.
var (
	ErrName    = errors.New("expected up to 63 letters, digits, dots, - and _")
	ErrUnknown = errors.New("no storage worker with this name has joined, or is invited")
	ErrSpent   = errors.New(`the token has been used, has expired or was withdrawn; ` +
		`get another with "smeshery worker invite NAME" on the node`)
	ErrRevoked = errors.New(`this worker was revoked, or another machine has joined with its name; ` +
		`to admit it again, run "smeshery worker invite NAME" on the node`)
	ErrCertificate = errors.New(`the node does not accept this worker's certificate; check its clock, ` +
		`or run "smeshery worker invite NAME" on the node`)
)

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// Registry is the node's list of storage workers. It is safe for concurrent use. A change is on the disk before it
// takes effect.
type Registry struct {
	dir string
	now func() time.Time
	ca  *mtls.CA

	mu      sync.Mutex
	workers map[string]Entry
}

// Open reads the registry in a directory, or creates it. A new CA gets the key caKey, so that replicas
// accept each other's certificates. If that is nil, it gets a random key.
func Open(dir string, caKey crypto.Signer, now func() time.Time) (_ *Registry, err error) {
	r := &Registry{dir: dir, now: now, workers: make(map[string]Entry)}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if r.ca, err = loadCA(filepath.Join(dir, caFile), caKey); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, caFile), err)
	}
	path := filepath.Join(dir, workersFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &r.workers)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// loadCA reads a CA. If there is none, it creates one with newKey, or with a random key.
func loadCA(path string, newKey crypto.Signer) (*mtls.CA, error) {
	pair, err := tls.LoadX509KeyPair(path, path)
	if err == nil {
		return &mtls.CA{Cert: pair.Leaf, Key: pair.PrivateKey.(crypto.Signer)}, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if newKey == nil {
		if newKey, err = mtls.NewKey(); err != nil {
			return nil, err
		}
	}
	ca, err := mtls.NewCAWithKey(newKey, NodeName+" CA", time.Now().AddDate(caYears, 0, 0))
	if err != nil {
		return nil, err
	}
	key, err := mtls.EncodeKey(ca.Key)
	if err != nil {
		return nil, err
	}
	return ca, atomicfile.Create(path, append(key, mtls.EncodeCertificates(ca.Cert)...), 0o600)
}

// ServerCertificate issues a certificate for the listener. Its chain ends with the CA.
func (r *Registry) ServerCertificate() (tls.Certificate, error) {
	key, err := mtls.NewKey()
	if err != nil {
		return tls.Certificate{}, err
	}
	cert, err := r.ca.Issue(mtls.ServerTemplate(NodeName, r.ca.Cert.NotAfter), key.Public())
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.Certificate{Certificate: [][]byte{cert.Raw, r.ca.Cert.Raw}, PrivateKey: key}, nil
}

// Invite returns a token for a name, and withdraws the last one. A worker with that name stays until another joins.
func (r *Registry) Invite(name string) (_ Token, expires time.Time, _ error) {
	if !validName.MatchString(name) {
		return Token{}, expires, fmt.Errorf("name %.80q: %w", name, ErrName)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	token := newToken(r.ca.Cert)
	entry := r.workers[name]
	entry.Invitation = token.id()
	entry.InvitedUntil = r.now().Add(invitationLifetime)
	return token, entry.InvitedUntil, r.store(name, entry)
}

// Join spends a token, and returns the chain of certificates for a key. The key replaces any other of that name.
func (r *Registry) Join(token Token, key crypto.PublicKey) ([]*x509.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	id := token.id()
	for name, entry := range r.workers {
		isInvited := entry.Invitation == id && r.now().Before(entry.InvitedUntil)
		if !isInvited && entry.JoinedWith != id {
			continue
		}
		chain, err := r.issue(name, id, key)
		if err != nil {
			return nil, err
		}
		fingerprint := mtls.Fingerprint(chain[0])
		if isInvited {
			return chain, r.store(name, Entry{JoinedWith: id, Joined: r.now(), Key: fingerprint})
		}
		if entry.Key == fingerprint {
			return chain, nil
		}
	}
	return nil, ErrSpent
}

// Renew returns a new chain for a certificate that Authenticate accepts.
func (r *Registry) Renew(old *x509.Certificate) ([]*x509.Certificate, error) {
	name, err := r.Authenticate(old)
	if err != nil {
		return nil, err
	}
	return r.issue(name, old.Subject.SerialNumber, old.PublicKey)
}

func (r *Registry) issue(name, tokenID string, key crypto.PublicKey) ([]*x509.Certificate, error) {
	template := mtls.ClientTemplate(name, r.now().Add(certificateLifetime))
	template.Subject.SerialNumber = tokenID
	cert, err := r.ca.Issue(template, key)
	return []*x509.Certificate{cert, r.ca.Cert}, err
}

// Authenticate returns the name of the worker whose client has shown a certificate. The error is ErrCertificate or
// ErrRevoked.
func (r *Registry) Authenticate(cert *x509.Certificate) (name string, _ error) {
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), CurrentTime: r.now(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	options.Roots.AddCert(r.ca.Cert)
	if _, err := cert.Verify(options); err != nil {
		return "", fmt.Errorf("%w: %w", ErrCertificate, err)
	}
	if !r.IsListed(cert) {
		return "", ErrRevoked
	}
	return cert.Subject.CommonName, nil
}

// IsListed reports whether the list has the key of a certificate under its name. It checks no signature.
func (r *Registry) IsListed(cert *x509.Certificate) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.workers[cert.Subject.CommonName].Key == mtls.Fingerprint(cert)
}

// Revoke removes a worker with its invitation. The error is ErrUnknown if there is none.
func (r *Registry) Revoke(name string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.workers[name].isEmpty() {
		return ErrUnknown
	}
	return r.store(name, Entry{})
}

// List returns the workers, sorted by name.
func (r *Registry) List() (all []contract.Enrollment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.workers)) {
		entry := r.workers[name]
		if entry.isEmpty() {
			continue
		}
		all = append(all, contract.Enrollment{Name: name, Joined: entry.Joined, InvitedUntil: entry.InvitedUntil})
	}
	return all
}

// store replaces an entry by a newer version. The caller holds r.mu.
func (r *Registry) store(name string, entry Entry) error {
	// The version also rises if the clock of another replica is ahead.
	entry.Version = max(r.now().UnixMicro(), r.workers[name].Version+1)
	next := maps.Clone(r.workers)
	next[name] = entry
	return r.replaceList(next)
}

// replaceList writes the list before it takes effect. The caller holds r.mu.
func (r *Registry) replaceList(next map[string]Entry) error {
	content, err := json.MarshalIndent(next, "", "  ")
	if err != nil {
		return err
	}
	if err := atomicfile.Replace(filepath.Join(r.dir, workersFile), content, 0o600); err != nil {
		return err
	}
	r.workers = next
	return nil
}
