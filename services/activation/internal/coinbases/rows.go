package coinbases

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Change is the last change of one coinbase.
type Change struct {
	// Identity is zero for the coinbase of the node, and KeyFile is then empty.
	Identity wire.NodeID
	KeyFile  string
	// Coinbase is nil if it was removed.
	Coinbase *wire.Address
	// Configured is the coinbase in the node's configuration at that time. It is zero for an identity.
	Configured wire.Address
	// Time is in microseconds since 1970.
	Time int64
}

// OfNode returns the last change of the node's coinbase; nil if there is none.
func OfNode(ctx context.Context, q store.Querier) (*Change, error) {
	type row struct {
		Value, Configured string
		Time              int64
	}
	stored, found, err := store.Query[row](ctx, q, statement("of_node")).Find()
	if err != nil || !found {
		return nil, err
	}
	c := &Change{Time: stored.Time}
	return c, errors.Join(json.Unmarshal([]byte(stored.Value), &c.Coinbase),
		json.Unmarshal([]byte(stored.Configured), &c.Configured))
}

// RestoreNode stores a change of the node's coinbase, unless the database has a later one. It reports whether it did.
func RestoreNode(ctx context.Context, db store.Execer, c *Change) (bool, error) {
	value, err := json.Marshal(c.Coinbase)
	if err != nil {
		return false, err
	}
	configured, err := json.Marshal(c.Configured)
	if err != nil {
		return false, err
	}
	result, err := db.Exec(ctx, statement("restore_node"), string(value), string(configured), c.Time)
	return result.RowsAffected() > 0, err
}

// ofIdentitiesAfter returns the changes after another one, and the last change of its identity.
func ofIdentitiesAfter(ctx context.Context, q store.Querier, after *Change) ([]Change, error) {
	return store.Query[Change](ctx, q, statement("of_identities"), after.Time, after.Identity).
		Into(func(c *Change) []any { return []any{&c.Identity, &c.KeyFile, &c.Coinbase, &c.Time} }).All()
}

// restoreIdentities stores the changes that the database lacks, and counts them.
func restoreIdentities(ctx context.Context, db store.Execer, changes map[wire.NodeID]Change) (int64, error) {
	var ids, addresses [][]byte
	var names []string
	var times []int64
	for _, c := range changes {
		var address []byte
		if c.Coinbase != nil {
			address = c.Coinbase[:]
		}
		ids = append(ids, c.Identity[:])
		names = append(names, c.KeyFile)
		addresses = append(addresses, address)
		times = append(times, c.Time)
	}
	result, err := db.Exec(ctx, statement("restore_identities"), ids, names, addresses, times)
	return result.RowsAffected(), err
}
