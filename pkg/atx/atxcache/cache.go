package atxcache

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Cache holds the ATXs of some target epochs. Use New to create one.
type Cache struct {
	seed   uint64
	epochs []*Epoch
	// malicious has the times of the proofs; 0 if a proof is not stored yet.
	malicious map[wire.NodeID]int64
	suspects  map[wire.NodeID]bool
}

// New returns an empty cache. The seed should be random and secret: the position of
// entries in the indexes depends on it.
func New(seed uint64) *Cache {
	return &Cache{seed: seed, malicious: make(map[wire.NodeID]int64), suspects: make(map[wire.NodeID]bool)}
}

// Epoch returns the ATXs of a target epoch, nil if it is not open.
func (c *Cache) Epoch(target wire.EpochID) *Epoch {
	for _, e := range slices.Backward(c.epochs) {
		if e.target == target {
			return e
		}
	}
	return nil
}

// Open makes a target epoch accept entries.
func (c *Cache) Open(target wire.EpochID) {
	if c.Epoch(target) == nil {
		c.epochs = append(c.epochs, NewEpoch(target, c.seed))
	}
}

// SetMalicious marks an identity as malicious.
func (c *Cache) SetMalicious(id wire.NodeID) {
	if !c.Malicious(id) {
		c.malicious[id] = 0
	}
}

// SetProof marks an identity as malicious by a proof that was received at a time, in
// nanoseconds since 1970.
func (c *Cache) SetProof(id wire.NodeID, received int64) { c.malicious[id] = received }

// Malicious reports whether an identity is marked as malicious.
func (c *Cache) Malicious(id wire.NodeID) bool {
	_, ok := c.malicious[id]
	return ok
}

// SetSuspect marks an identity that has signed conflicting ATXs of version 2 (spec 04 §16).
func (c *Cache) SetSuspect(id wire.NodeID) { c.suspects[id] = true }

// Excluded reports whether an identity is malicious or a suspect. Only hare and the median height exclude suspects.
func (c *Cache) Excluded(id wire.NodeID) bool { return c.suspects[id] || c.Malicious(id) }

// Proofs returns a copy of the malicious identities, with the times of SetProof or 0.
func (c *Cache) Proofs() map[wire.NodeID]int64 { return maps.Clone(c.malicious) }

// Evict drops the target epochs before first.
func (c *Cache) Evict(first wire.EpochID) {
	c.epochs = slices.DeleteFunc(c.epochs, func(e *Epoch) bool { return e.target < first })
}
