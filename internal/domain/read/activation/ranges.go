package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// ATXIDsBetween reads a few ids between two that share at least their first two bytes, both included. It searches
// the last 50 epochs.
func ATXIDsBetween(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("atxs_with_prefix"), first, last).All()
}

// IdentitiesBetween reads a few identities in a range that have ATXs. It compares only their first eight bytes.
func IdentitiesBetween(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error) {
	return store.Query[[]byte](ctx, q, statement("identities_with_prefix"), first, last).All()
}
