package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LastSettled returns the last applied layer with a block that the tortoise has verified; 0 if there is none. The state
// may be any number of layers ahead of it, so the tortoise's window is counted from here.
func LastSettled(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_settled")).One()
}

// ValidBlocks returns the verified blocks of the layers after one, up to last, in the order of an opinion.
func ValidBlocks(ctx context.Context, q store.Querier, after, last wire.LayerID) ([]wire.Vote, error) {
	return store.Query[wire.Vote](ctx, q, statement("valid_blocks"), after, last).Into(func(v *wire.Vote) []any {
		return []any{&v.ID, &v.LayerID, &v.Height}
	}).All()
}
