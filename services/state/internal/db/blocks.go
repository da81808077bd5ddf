package db

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL about blocks.
var (
	lockBlocksSQL  = statement("lock_blocks")
	storeBlocksSQL = statement("store_blocks")
	readBlocksSQL  = statement("read_blocks")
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
	if _, err := tx.Exec(ctx, lockBlocksSQL); err != nil {
		return nil, fmt.Errorf("lock blocks: %w", err)
	}
	rows, _ := tx.Query(ctx, storeBlocksSQL, // rows has the error
		store.Column(blocks, func(b *Block) []byte { return b.ID[:] }),
		store.Column(blocks, func(b *Block) int64 { return int64(b.Body.LayerIndex) }),
		store.Column(blocks, func(b *Block) int64 { return int64(b.Body.TickHeight) }),
		store.Column(blocks, func(b *Block) []byte { return b.Blob }))
	var fresh []Block
	var id []byte
	_, err := pgx.ForEachRow(rows, []any{&id}, func() error {
		fresh = append(fresh, blocks[slices.IndexFunc(blocks, func(b Block) bool { return b.ID == wire.BlockID(id) })])
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("store blocks: %w", err)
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
			r.row(3)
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
	rows, err := q.Query(ctx, readBlocksSQL, store.Column(ids, func(id *wire.BlockID) []byte { return id[:] }), limit)
	if err != nil {
		return nil, fmt.Errorf("read blocks: %w", err)
	}
	blocks, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*wire.Block, error) {
		var blob []byte
		if err := row.Scan(&blob); err != nil || blob == nil {
			return nil, err
		}
		b := new(wire.Block)
		return b, codec.Decode(blob, b)
	})
	if err != nil {
		return nil, fmt.Errorf("read blocks: %w", err)
	}
	return blocks, nil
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
