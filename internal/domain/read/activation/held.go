package activation

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var holdersSQL = statement("holders")

// HeldIdentity is a local identity with the replica of activation that holds its lease, and signs for it.
type HeldIdentity struct {
	Node wire.NodeID
	// Replica is for contract.Sign and contract.ProveVRF.
	Replica string
}

// HeldIdentities reads all identities with a current lease, ascending.
func HeldIdentities(ctx context.Context, q store.Querier) ([]HeldIdentity, error) {
	rows, err := q.Query(ctx, holdersSQL)
	if err != nil {
		return nil, fmt.Errorf("read held identities: %w", err)
	}
	var out []HeldIdentity
	var name, holder string
	_, err = pgx.ForEachRow(rows, []any{&name, &holder}, func() error {
		h := HeldIdentity{}
		h.Replica, _, _ = strings.Cut(holder, "/") // without the id of the process
		if err := h.Node.UnmarshalText([]byte(strings.TrimPrefix(name, "identity/"))); err != nil {
			return fmt.Errorf("lease %q: %w", name, err)
		}
		out = append(out, h)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read held identities: %w", err)
	}
	return out, nil
}

// RecentATXs reads the ids of the ATXs that identities published in an epoch or later.
func RecentATXs(ctx context.Context, q store.Querier, ids []wire.NodeID, from wire.EpochID) ([]wire.ATXID, error) {
	return store.Collect(ctx, q, "recent ATXs", func(id *wire.ATXID) []any { return []any{store.Fixed(id[:])} },
		statement("recent_atxs"), store.Column(ids, func(id *wire.NodeID) []byte { return id[:] }), int64(from))
}
