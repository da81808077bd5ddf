package enrollment

import (
	"maps"
	"time"
)

// Entry is what the list has for a name: an open invitation, a key, or both. The entry of a revoked worker has neither.
// It stays in the list, so that an older copy of the list cannot admit the worker again.
type Entry struct {
	// Version rises with each change. It is about the microseconds since 1970.
	Version int64 `json:"version"`
	// Invitation and JoinedWith are ids of tokens.
	Invitation   string    `json:"invitation,omitempty"`
	InvitedUntil time.Time `json:"invited_until,omitzero"`
	JoinedWith   string    `json:"joined_with,omitempty"`
	Joined       time.Time `json:"joined,omitzero"`
	// Key is a fingerprint.
	Key string `json:"key,omitempty"`
}

// isEmpty reports whether the worker was revoked, or was never invited.
func (e Entry) isEmpty() bool { return e.Invitation == "" && e.Key == "" }

// Entries returns the whole list, by name.
func (r *Registry) Entries() map[string]Entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.workers)
}

// Merge adopts the entries of another copy of the list, if they are newer. It returns the names whose keys are no
// longer valid.
func (r *Registry) Merge(others map[string]Entry) (lockedOut []string, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	next := maps.Clone(r.workers)
	changed := false
	for name, other := range others {
		own := next[name]
		if other.Version <= own.Version {
			continue
		}
		next[name] = other
		changed = true
		if own.Key != "" && own.Key != other.Key {
			lockedOut = append(lockedOut, name)
		}
	}
	if !changed {
		return nil, nil
	}
	r.workers = next // the other copy is durable, so a revocation must not wait for this disk
	return lockedOut, r.replaceList(next)
}
