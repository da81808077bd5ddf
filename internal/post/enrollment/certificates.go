package enrollment

import (
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// Join spends a token, and returns the chain of certificates for a key, which replaces the worker's other keys. role is
// what the caller wants to run as, so that a wrong command spends no token.
func (r *Registry) Join(token Token, role string, key crypto.PublicKey) ([]*x509.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	id := token.id()
	for _, w := range r.list.workers() {
		entry := r.list.of(w)
		isInvited := entry.Invitation == id && r.now().Before(entry.InvitedUntil)
		if !isInvited && entry.JoinedWith != id {
			continue
		}
		if role != w.Role {
			return nil, fmt.Errorf("%w: the token is for a %s worker", ErrRole, w.Role)
		}
		chain, err := r.issue(w, id, key)
		if err != nil {
			return nil, err
		}
		fingerprint := mtls.Fingerprint(chain[0])
		if isInvited {
			joined := Entry{Admission: entry.Admission, JoinedWith: id, Joined: r.now(), Key: fingerprint}
			return chain, r.store(w.String(), joined)
		}
		if entry.Key == fingerprint {
			return chain, nil
		}
	}
	return nil, ErrSpent
}

// Renew returns a chain of the current CA for a key, to the owner of a certificate that Authenticate has accepted. If
// the key is new, the old key stays valid until CompleteRenewal, because the reply may be lost.
func (r *Registry) Renew(old *x509.Certificate, key crypto.PublicKey) ([]*x509.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.list.check(old); err != nil {
		return nil, err
	}
	worker := workerOf(old)
	entry := r.list.of(worker)
	chain, err := r.issue(worker, entry.JoinedWith, key)
	if err != nil {
		return nil, err
	}
	if isListed := r.list.check(chain[0]) == nil; isListed {
		return chain, nil
	}
	// Otherwise a thief could lock out the worker, and each worker could make all replicas write their lists.
	if hasCurrentCA := old.CheckSignatureFrom(r.currentCA().Cert) == nil; hasCurrentCA {
		return nil, ErrKeyChange
	}
	entry.NextKey = mtls.Fingerprint(chain[0])
	return chain, r.storeRenewal(worker, entry)
}

// CompleteRenewal removes the old key of a worker that has shown the certificate for its next key. It reports whether
// it has changed the list.
func (r *Registry) CompleteRenewal(shown *x509.Certificate) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	worker := workerOf(shown)
	entry := r.list.of(worker)
	if entry.NextKey != mtls.Fingerprint(shown) {
		return false
	}
	entry.Key = entry.NextKey
	entry.NextKey = ""
	return r.storeRenewal(worker, entry) == nil // the worker's next request tries again
}

func (r *Registry) issue(w Worker, tokenID string, key crypto.PublicKey) ([]*x509.Certificate, error) {
	ca := r.currentCA()
	cert, err := ca.Issue(w.template(tokenID, r.now().Add(certificateLifetime)), key)
	return []*x509.Certificate{cert, ca.Cert}, err
}

// Authenticate returns the worker that has shown a certificate. The error is ErrCertificate, or one of CheckListed.
func (r *Registry) Authenticate(cert *x509.Certificate) (Worker, error) {
	options := x509.VerifyOptions{
		Roots: r.roots(), CurrentTime: r.now(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if _, err := cert.Verify(options); err != nil {
		return Worker{}, fmt.Errorf("%w: %w", ErrCertificate, err)
	}
	if err := r.CheckListed(cert); err != nil {
		return Worker{}, err
	}
	return workerOf(cert), nil
}

// RefusedWorker returns whom Authenticate has refused, if the name in the certificate can be believed: either the CA
// has signed it, or the list has its key. A revoked server does not count, because the operator wants it refused.
func (r *Registry) RefusedWorker(cert *x509.Certificate, refusal error) (_ Worker, ok bool) {
	return workerOf(cert), errors.Is(refusal, ErrUnlisted) || r.CheckListed(cert) == nil
}

// CheckListed returns ErrRevoked or ErrUnlisted unless the list has the key of a certificate. It checks no signature.
func (r *Registry) CheckListed(cert *x509.Certificate) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.list.check(cert)
}
