package activation

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LocalDetails is what activation stores of a local identity, beside its step.
type LocalDetails struct {
	Node    wire.NodeID
	KeyFile string
	// Options lacks the schedule, which Schedules reads.
	Options contract.IdentityOptions
	// Signing is why the identity signs or does not, since SigningSince.
	Signing      signing.Reason
	SigningSince time.Time
	// Disk, Place and Dir locate its data at a post-worker. Disk is the disk's name in the queue, and is empty until
	// the data is placed.
	Disk, Place, Dir string
	DataComplete     bool
	DataError        string
	// Checked is when a check last found no wrong label; nil if no check has.
	Checked *time.Time
	// Published and Weight describe its last ATX. Without an ATX the weight is 0.
	Published wire.EpochID
	Weight    uint64
}

func (d *LocalDetails) columns() store.Columns {
	return store.Columns{
		"node_id":       &d.Node,
		"key_file":      &d.KeyFile,
		"options":       &d.Options,
		"coinbase":      &d.Options.Coinbase,
		"deletable":     &d.Options.Deletable,
		"signing":       &d.Signing,
		"signing_since": &d.SigningSince,
		"disk":          &d.Disk,
		"place":         &d.Place,
		"dir":           &d.Dir,
		"data_complete": &d.DataComplete,
		"data_error":    &d.DataError,
		"checked":       &d.Checked,
		"published":     &d.Published,
		"weight":        &d.Weight,
	}
}

// AllLocalDetails reads the details of all identities that have a step, options, or a reason not to sign.
func AllLocalDetails(ctx context.Context, q store.Querier) ([]LocalDetails, error) {
	return store.Query[LocalDetails](ctx, q, statement("local_details")).IntoNamed((*LocalDetails).columns).All()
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
