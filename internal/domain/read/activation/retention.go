package activation

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var prunedSQL = statement("pruned")

// Pruned reports whether bodies of the ATXs of a publish epoch, or of a later one, were deleted.
func Pruned(ctx context.Context, q store.Querier, publish wire.EpochID) (pruned bool, _ error) {
	if err := q.QueryRow(ctx, prunedSQL, int64(publish)).Scan(&pruned); err != nil {
		return false, fmt.Errorf("read whether epoch %s is pruned: %w", publish, err)
	}
	return pruned, nil
}
