package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// AggregatedHashes reads the opinion hashes with which layers were applied, for the layers from to to,
// both included. Layers without one are omitted.
func AggregatedHashes(
	ctx context.Context, q store.Querier, from, to wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return store.Map[wire.LayerID, wire.Hash32](ctx, q, statement("aggregated_hashes"), from, to)
}

// AggregatedHashesOf is AggregatedHashes for single layers.
func AggregatedHashesOf(
	ctx context.Context, q store.Querier, layers []wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return store.Map[wire.LayerID, wire.Hash32](ctx, q, statement("aggregated_hashes_of"), layers)
}
