package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Block has the fields of a block that consensus needs.
type Block struct {
	Seq    int64
	ID     wire.BlockID
	Layer  wire.LayerID
	Height uint64
}

// Vote returns the vote for the block.
func (b *Block) Vote() wire.Vote { return wire.Vote{ID: b.ID, LayerID: b.Layer, Height: b.Height} }

// BlocksAfter reads the feed of blocks.
func BlocksAfter(ctx context.Context, q store.Querier, seq int64, limit int) ([]Block, error) {
	return store.Query[Block](ctx, q, statement("blocks_after"), seq, limit).All()
}

// BlocksBetween reads the blocks of the layers from to to, both included, ascending by layer, height
// and id.
func BlocksBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Block, error) {
	return store.Query[Block](ctx, q, statement("blocks_between"), from, to).All()
}

// Applied is an applied layer.
type Applied struct {
	Layer wire.LayerID
	// Block is zero for an empty layer.
	Block wire.BlockID
	Root  wire.Hash32
}

// LastApplied returns the last applied layer; false if there is none.
func LastApplied(ctx context.Context, q store.Querier) (wire.LayerID, bool, error) {
	last, err := store.Query[*wire.LayerID](ctx, q, statement("last_applied")).One()
	if last == nil {
		return 0, false, err
	}
	return *last, true, err
}

// FirstApplied returns the layer with which the state begins, which has no block; 0 if there is none.
func FirstApplied(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("first_applied")).One()
}

// LastAppliedBlock returns the last layer that was applied with a block; 0 if there is none.
func LastAppliedBlock(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_applied_block")).One()
}

// BlocksEnd is the end of the feed of blocks; zero without blocks.
type BlocksEnd struct {
	// Seq is the last position in the feed, Layer the highest layer with a block.
	Seq   int64
	Layer wire.LayerID
}

// LastBlock returns the end of the feed of blocks.
func LastBlock(ctx context.Context, q store.Querier) (BlocksEnd, error) {
	return store.Query[BlocksEnd](ctx, q, statement("last_block")).One()
}
