package db

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

const copyLinksSQL = "COPY block_transactions (id, layer, block) FROM STDIN BINARY"

// Block is a block with its id and its bytes.
type Block struct {
	ID   wire.BlockID
	Body *wire.Block
	Blob []byte
}

// BlockOf returns the row of a block that this node made.
func BlockOf(b *wire.Block) Block { return Block{b.ID(), b, codec.MustEncode(b)} }

// StoreBlocksTx stores blocks under the next numbers of the feed and returns those that are
// new. The lock is held until the transaction ends, so that a reader never sees a number
// before all lower ones.
func StoreBlocksTx(ctx context.Context, tx pgx.Tx, blocks ...Block) ([]Block, error) {
	if err := store.Exec(ctx, tx, statement("lock_blocks")); err != nil {
		return nil, err
	}
	ids, err := store.Query[wire.BlockID](ctx, tx, statement("store_blocks"),
		slicesx.Map(blocks, func(b *Block) []byte { return b.ID[:] }),
		slicesx.Map(blocks, func(b *Block) int64 { return int64(b.Body.LayerIndex) }),
		slicesx.Map(blocks, func(b *Block) int64 { return int64(b.Body.TickHeight) }),
		slicesx.Map(blocks, func(b *Block) []byte { return b.Blob })).All()
	if err != nil {
		return nil, err
	}
	var fresh []Block
	for _, id := range ids {
		fresh = append(fresh, blocks[slices.IndexFunc(blocks, func(b Block) bool { return b.ID == id })])
	}
	return fresh, linkTx(ctx, tx, fresh)
}

// linkTx stores which transactions the blocks include.
func linkTx(ctx context.Context, tx pgx.Tx, blocks []Block) error {
	if !slices.ContainsFunc(blocks, func(b Block) bool { return len(b.Body.TxIDs) > 0 }) {
		return nil
	}
	return copyTx(ctx, tx, copyLinksSQL, slices.Values(blocks), func(r *rowBuffer, b Block) error {
		for i := range b.Body.TxIDs {
			r.beginRow(3) // the number of columns
			r.bytes(b.Body.TxIDs[i][:])
			r.bigint(uint64(b.Body.LayerIndex))
			r.bytes(b.ID[:])
		}
		return nil
	})
}

// ReadBlock returns nil if the block is not stored.
func ReadBlock(ctx context.Context, q store.Querier, id wire.BlockID) (*wire.Block, error) {
	blocks, err := ReadBlocks(ctx, q, []wire.BlockID{id}, 0)
	if err != nil {
		return nil, err
	}
	return blocks[0], nil
}

// ReadBlocks returns the first block, and the following ones while all have at most limit bytes.
// Those that are not stored are nil.
func ReadBlocks(ctx context.Context, q store.Querier, ids []wire.BlockID, limit int) ([]*wire.Block, error) {
	return store.Query[*wire.Block](ctx, q, statement("read_blocks"), ids, limit).All()
}

// References returns the rewarded ATXs of blocks, each once, and their transactions in order.
func References(blocks []*wire.Block) (atxs []wire.ATXID, txs []wire.TransactionID) {
	for _, b := range blocks {
		for i := range b.Rewards {
			atxs = append(atxs, b.Rewards[i].AtxID)
		}
		txs = append(txs, b.TxIDs...)
	}
	slices.SortFunc(atxs, wire.Compare[wire.ATXID])
	return slices.Compact(atxs), txs
}
