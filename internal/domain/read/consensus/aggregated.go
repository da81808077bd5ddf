package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of aggregated hashes.
var (
	aggregatedHashesSQL   = statement("aggregated_hashes")
	aggregatedHashesOfSQL = statement("aggregated_hashes_of")
)

// AggregatedHashes reads the opinion hashes with which layers were applied, for the layers from to to,
// both included. Layers without one are omitted.
func AggregatedHashes(
	ctx context.Context, q store.Querier, from, to wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return aggregatedHashes(ctx, q, aggregatedHashesSQL, int64(from), int64(to))
}

// AggregatedHashesOf is AggregatedHashes for single layers.
func AggregatedHashesOf(
	ctx context.Context, q store.Querier, layers []wire.LayerID,
) (map[wire.LayerID]wire.Hash32, error) {
	return aggregatedHashes(ctx, q, aggregatedHashesOfSQL,
		store.Column(layers, func(l *wire.LayerID) int64 { return int64(*l) }))
}

func aggregatedHashes(
	ctx context.Context, q store.Querier, sql string, args ...any,
) (map[wire.LayerID]wire.Hash32, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read aggregated hashes: %w", err)
	}
	out := make(map[wire.LayerID]wire.Hash32)
	var layer int64
	var hash []byte
	_, err = pgx.ForEachRow(rows, []any{&layer, &hash}, func() error {
		out[wire.LayerID(layer)] = wire.Hash32(hash)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read aggregated hashes: %w", err)
	}
	return out, nil
}
