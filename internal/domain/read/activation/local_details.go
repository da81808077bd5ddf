package activation

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LocalDetails is what activation stores of a local identity, beside its step.
type LocalDetails struct {
	Node wire.NodeID
	// KeyFile, Units, Coinbase, Placement, Shrink and Deletable are its options; zero values are those of the node.
	KeyFile   string
	Units     uint32
	Coinbase  wire.Address
	Placement string
	Shrink    bool
	Deletable uint64
	// Signing is why it signs or not, since SigningSince.
	Signing      signing.Reason
	SigningSince time.Time
	// These are about its data on a post-worker's disk. Disk is the name in the queue; empty until the data is placed.
	Disk, Place, Dir string
	DataComplete     bool
	DataError        string
	// Checked is when a check last found no wrong label; nil if there is none.
	Checked *time.Time
	// Published and Weight are of its last ATX; without one the weight is 0.
	Published wire.EpochID
	Weight    uint64
}

// AllLocalDetails reads the details of all identities that have a step, options, or a reason not to sign.
func AllLocalDetails(ctx context.Context, q store.Querier) ([]LocalDetails, error) {
	return store.Query[LocalDetails](ctx, q, statement("local_details")).Into(func(d *LocalDetails) []any {
		return []any{
			&d.Node, &d.KeyFile, &d.Units, &d.Coinbase, &d.Placement, &d.Signing, &d.Disk, &d.Dir, &d.DataComplete,
			&d.DataError, &d.Checked, &d.Published, &d.Weight, &d.Shrink, &d.Deletable, &d.Place, &d.SigningSince,
		}
	}).All()
}

// KeyCopies states how many of the running activations have each key.
type KeyCopies struct {
	Replicas uint32
	Loaded   map[wire.NodeID]uint32
}

// CountKeys reads which keys the running activations have.
func CountKeys(ctx context.Context, q store.Querier) (KeyCopies, error) {
	members, err := store.Query[[]byte](ctx, q, statement("members")).All()
	copies := KeyCopies{Replicas: uint32(len(members)), Loaded: make(map[wire.NodeID]uint32)}
	for _, ids := range members {
		for id := range slices.Chunk(ids, len(wire.NodeID{})) {
			copies.Loaded[wire.NodeID(id)]++
		}
	}
	return copies, err
}

// LocalIdentities reads the identities whose keys the running activations have.
func LocalIdentities(ctx context.Context, q store.Querier) (map[wire.NodeID]bool, error) {
	copies, err := CountKeys(ctx, q)
	return copies.Any(), err
}

// Any returns the identities whose key at least one activation has.
func (c KeyCopies) Any() map[wire.NodeID]bool {
	ids := make(map[wire.NodeID]bool, len(c.Loaded))
	for id := range c.Loaded {
		ids[id] = true
	}
	return ids
}
