package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var prunedSQL = statement("pruned")

// Pruned reports whether the ballots of a layer were deleted.
func Pruned(ctx context.Context, q store.Querier, layer wire.LayerID) (pruned bool, _ error) {
	if err := q.QueryRow(ctx, prunedSQL, int64(layer)).Scan(&pruned); err != nil {
		return false, fmt.Errorf("read whether layer %s is pruned: %w", layer, err)
	}
	return pruned, nil
}
