package enrollment

import (
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
)

// The files of a registry. Its directory also has the Credentials and the Peers of the worker in the node's process.
const (
	caFile      = "ca-keys.json"
	workersFile = "workers.json"
)

const (
	invitationLifetime  = 24 * time.Hour
	certificateLifetime = 365 * 24 * time.Hour
)

// Errors of a Registry. Their texts are for the operator of the worker.
var (
	ErrName       = errors.New("expected up to 63 letters, digits, dots, - and _")
	ErrRole       = errors.New("wrong role")
	ErrKeyChange  = errors.New("a worker gets a new key only with a new CA or a new token")
	ErrNotRevoked = errors.New("no server with this name is revoked")
	ErrSpent      = errors.New(`the token has been used, has expired or was withdrawn; get a new one with "smeshery ` +
		`worker invite NAME" on the node`)
	ErrRevoked  = errors.New(`this server is revoked; when you trust it again, run "smeshery worker admit NAME"`)
	ErrUnlisted = errors.New("the node does not accept this worker's key, because its server was once revoked, or " +
		`another machine has joined with its name; get a new token with "smeshery worker invite NAME" on the node`)
	ErrCertificate = errors.New(`the node does not accept this worker's certificate; check its clock, ` +
		`or run "smeshery worker invite NAME" on the node`)
)

// Registry is the node's list of workers. It is safe for concurrent use. A new key is on the disk before it
// is accepted.
type Registry struct {
	dir string
	now func() time.Time

	mu sync.Mutex
	// cas has the newest first.
	cas  []*workerCA
	list list
}

// Open reads the registry in a directory, which may be empty. caSeed is for SetCA.
func Open(dir string, caSeed []byte, now func() time.Time) (*Registry, error) {
	cas, err := loadCAs(filepath.Join(dir, caFile))
	if err != nil {
		return nil, err
	}
	r := &Registry{dir: dir, now: now, cas: cas, list: make(list)}
	if err := readJSON(filepath.Join(dir, workersFile), &r.list); err != nil {
		return nil, err
	}
	_, err = r.SetCA(caSeed)
	return r, err
}

// Invite returns a token for a worker, and withdraws its last one. The worker's key stays valid until another joins.
func (r *Registry) Invite(w Worker) (_ Token, expires time.Time, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.checkInvite(w); err != nil {
		return Token{}, expires, err
	}
	token := newToken(r.currentCA().Cert)
	entry := r.list.of(w)
	entry.Invitation = token.id()
	entry.InvitedUntil = r.now().Add(invitationLifetime)
	return token, entry.InvitedUntil, r.store(w.String(), entry)
}

// CheckInvite returns the error with which Invite would refuse a worker.
func (r *Registry) CheckInvite(w Worker) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.checkInvite(w)
}

func (r *Registry) checkInvite(w Worker) error {
	if r.list[w.Server].Revoked {
		return ErrRevoked
	}
	return w.validate()
}

// Revoke voids the keys and the invitations of a server in all roles, and refuses new invitations. The server need not
// be known yet. The revocation takes effect even if writing the list fails.
func (r *Registry) Revoke(server string) error {
	if err := validateName(server); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list[server] = Entry{Version: r.nextVersion(server), Revoked: true}
	return r.replaceList(r.list)
}

// Admit lets a revoked server be invited again.
func (r *Registry) Admit(server string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.list[server].Revoked {
		return ErrNotRevoked
	}
	return r.store(server, Entry{})
}

// List returns the workers that have a key or an open invitation, and the revoked servers.
func (r *Registry) List() (all contract.Enrollments) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, w := range r.list.workers() {
		entry := r.list.of(w)
		listed := contract.Enrollment{Name: w.Server, Role: w.Role, Joined: entry.Joined}
		isInvited := r.now().Before(entry.InvitedUntil)
		if isInvited {
			listed.InvitedUntil = entry.InvitedUntil
		}
		if isInvited || entry.Key != "" {
			all.Workers = append(all.Workers, listed)
		}
	}
	for name, entry := range r.list {
		if entry.Revoked {
			all.Revoked = append(all.Revoked, name)
		}
	}
	slices.Sort(all.Revoked)
	return all
}
