package state

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of this package's queries.
var (
	blocksAfterSQL      = statement("blocks_after")
	blocksBetweenSQL    = statement("blocks_between")
	appliedAfterSQL     = statement("applied_after")
	lastAppliedSQL      = statement("last_applied")
	lastAppliedBlockSQL = statement("last_applied_block")
	lastBlockSQL        = statement("last_block")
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
	return blocks(ctx, q, blocksAfterSQL, seq, limit)
}

// BlocksBetween reads the blocks of the layers from to to, both included, ascending by layer, height
// and id.
func BlocksBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]Block, error) {
	return blocks(ctx, q, blocksBetweenSQL, int64(from), int64(to))
}

func blocks(ctx context.Context, q store.Querier, sql string, args ...any) ([]Block, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read blocks: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (b Block, err error) {
		var id []byte
		var layer, height int64
		if err = row.Scan(&b.Seq, &id, &layer, &height); err == nil {
			b.ID, b.Layer, b.Height = wire.BlockID(id), wire.LayerID(layer), uint64(height)
		}
		return b, err
	})
	if err != nil {
		return nil, fmt.Errorf("read blocks: %w", err)
	}
	return out, nil
}

// Applied is an applied layer.
type Applied struct {
	Layer wire.LayerID
	// Block is zero for an empty layer.
	Block wire.BlockID
	Root  wire.Hash32
}

// AppliedFrom reads the applied layers, starting with from, ascending.
func AppliedFrom(ctx context.Context, q store.Querier, from wire.LayerID) ([]Applied, error) {
	return applied(ctx, q, appliedAfterSQL, int64(from))
}

func applied(ctx context.Context, q store.Querier, sql string, args ...any) ([]Applied, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read applied layers: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a Applied, err error) {
		var block, root []byte
		var layer int64
		if err = row.Scan(&layer, &block, &root); err != nil {
			return a, err
		}
		a.Layer, a.Block = wire.LayerID(layer), wire.BlockID(block)
		copy(a.Root[:], root)
		return a, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read applied layers: %w", err)
	}
	return out, nil
}

// LastApplied returns the last applied layer; false if there is none.
func LastApplied(ctx context.Context, q store.Querier) (wire.LayerID, bool, error) {
	rows, err := q.Query(ctx, lastAppliedSQL)
	if err != nil {
		return 0, false, fmt.Errorf("read last applied layer: %w", err)
	}
	last, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[*int64])
	if err != nil {
		return 0, false, fmt.Errorf("read last applied layer: %w", err)
	}
	if last == nil {
		return 0, false, nil
	}
	return wire.LayerID(*last), true, nil
}

// LastAppliedBlock returns the last layer that was applied with a block; 0 if there is none.
func LastAppliedBlock(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	var layer int64
	if err := q.QueryRow(ctx, lastAppliedBlockSQL).Scan(&layer); err != nil {
		return 0, fmt.Errorf("read last applied block: %w", err)
	}
	return wire.LayerID(layer), nil
}

// BlocksEnd is the end of the feed of blocks; zero without blocks.
type BlocksEnd struct {
	// Seq is the last position in the feed, Layer the highest layer with a block.
	Seq   int64
	Layer wire.LayerID
}

// LastBlock returns the end of the feed of blocks.
func LastBlock(ctx context.Context, q store.Querier) (end BlocksEnd, err error) {
	var layer int64
	if err := q.QueryRow(ctx, lastBlockSQL).Scan(&end.Seq, &layer); err != nil {
		return end, fmt.Errorf("read last block: %w", err)
	}
	end.Layer = wire.LayerID(layer)
	return end, nil
}
