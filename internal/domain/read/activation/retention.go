package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Pruned reports whether bodies of the ATXs of a publish epoch, or of a later one, were deleted.
func Pruned(ctx context.Context, q store.Querier, publish wire.EpochID) (bool, error) {
	return store.Query[bool](ctx, q, statement("pruned"), publish).One()
}
