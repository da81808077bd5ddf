package enrollment

import (
	"crypto/x509"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// Entry is a line of the list. The entry SERVER/ROLE has an invitation, a key, or both. The entry SERVER has the last
// revocation or admission. They are separate so that no join or renewal at another replica can overwrite a revocation.
type Entry struct {
	// Version rises with each change. It is about the microseconds since 1970.
	Version int64 `json:"version"`
	Revoked bool  `json:"revoked,omitempty"`

	// Admission is the version that the server's entry had at the invitation. With another version, this entry is void.
	Admission int64 `json:"admission,omitempty"`
	// Invitation and JoinedWith are ids of tokens.
	Invitation   string    `json:"invitation,omitempty"`
	InvitedUntil time.Time `json:"invited_until,omitzero"`
	JoinedWith   string    `json:"joined_with,omitempty"`
	Joined       time.Time `json:"joined,omitzero"`
	// Key and NextKey are fingerprints. NextKey is from a renewal, and replaces Key when the worker first uses it.
	Key     string `json:"key,omitempty"`
	NextKey string `json:"next_key,omitempty"`
}

// supersedes also decides between two renewals that two replicas have given the same version.
func (e Entry) supersedes(local Entry) bool {
	if e.Version != local.Version {
		return e.Version > local.Version
	}
	return e.Key != local.Key || e.NextKey != local.NextKey
}

// list has the entries by name.
type list map[string]Entry

// of returns the entry of a worker. It has no key and no invitation from before a revocation.
func (l list) of(w Worker) Entry {
	entry := l[w.String()]
	admission := l[w.Server].Version
	if entry.Admission != admission {
		return Entry{Admission: admission}
	}
	return entry
}

// workers returns all workers that were ever invited, sorted by name.
func (l list) workers() (all []Worker) {
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if server, role, isWorker := strings.Cut(name, "/"); isWorker {
			all = append(all, Worker{Server: server, Role: role})
		}
	}
	return all
}

// check returns ErrRevoked or ErrUnlisted unless the list has the key of a certificate. It checks no signature.
func (l list) check(cert *x509.Certificate) error {
	worker := workerOf(cert)
	if l[worker.Server].Revoked {
		return ErrRevoked
	}
	entry := l.of(worker)
	key := mtls.Fingerprint(cert)
	if key != entry.Key && key != entry.NextKey {
		return ErrUnlisted
	}
	return nil
}

// Entries returns the whole list, by name.
func (r *Registry) Entries() map[string]Entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.list)
}

// Merge adopts the newer entries of the list that the replicas share.
func (r *Registry) Merge(shared map[string]Entry) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed := false
	for name, entry := range shared {
		if entry.supersedes(r.list[name]) {
			r.list[name] = entry // the shared list is durable, so a revocation must not depend on this disk
			changed = true
		}
	}
	if !changed {
		return nil
	}
	return r.replaceList(r.list)
}

// store replaces an entry by a newer version. The caller holds r.mu.
func (r *Registry) store(name string, entry Entry) error {
	entry.Version = r.nextVersion(name)
	return r.replaceEntry(name, entry)
}

// nextVersion also rises if the clock of another replica is ahead.
func (r *Registry) nextVersion(name string) int64 {
	return max(r.now().UnixMicro(), r.list[name].Version+1)
}

// storeRenewal is store for a change that a worker has requested. Its version rises only by one, so that it loses
// against an invitation or a join at another replica. Otherwise a stolen key could undo its own replacement.
func (r *Registry) storeRenewal(w Worker, entry Entry) error {
	entry.Version++
	return r.replaceEntry(w.String(), entry)
}

func (r *Registry) replaceEntry(name string, entry Entry) error {
	next := maps.Clone(r.list)
	next[name] = entry
	return r.replaceList(next)
}

// replaceList writes the list before it takes effect. The caller holds r.mu.
func (r *Registry) replaceList(next list) error {
	if err := writeJSON(filepath.Join(r.dir, workersFile), next); err != nil {
		return err
	}
	r.list = next
	return next.keysOf(contract.GPURole).Store(r.dir) // for the worker in the node's process
}
