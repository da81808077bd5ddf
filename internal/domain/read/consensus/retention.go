package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Pruned reports whether the ballots of a layer were deleted.
func Pruned(ctx context.Context, q store.Querier, layer wire.LayerID) (bool, error) {
	return store.Query[bool](ctx, q, statement("pruned"), layer).One()
}
