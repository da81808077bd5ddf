package ledger

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// ExecuteOptimistic applies a layer and makes its block of the proposed transactions that
// are effective (spec 07 §9.3). Block and layer are stored together. If the layer is
// already applied with a block of the same proposal, it returns that block.
func (l *Ledger) ExecuteOptimistic(
	ctx context.Context, proposed wire.InnerBlock,
) (done db.Layer, block *wire.Block, err error) {
	done, err = l.changeAtTip(ctx, func(tip db.Layer) (db.Layer, error) {
		layer := proposed.LayerIndex
		orderErr := executor.Order(tip.ID, layer)
		if errors.Is(orderErr, executor.ErrApplied) {
			applied, err := l.marker(ctx, layer)
			if err != nil {
				return db.Layer{}, err
			}
			block, err = l.appliedBlock(ctx, applied.Block, &proposed)
			return applied, err
		}
		if orderErr != nil {
			return db.Layer{}, orderErr
		}
		effects, txs, err := l.apply(ctx, &wire.Block{InnerBlock: proposed})
		if err != nil {
			return db.Layer{}, err
		}
		block = new(executor.BlockOf(proposed, &effects[0]))
		row := db.BlockOf(block)
		r := &run{txs: txs}
		r.add(row.ID, &effects[0])
		return l.persist(ctx, tip, r, func(tx pgx.Tx) error {
			_, err := db.StoreBlocksTx(ctx, tx, row)
			return err
		})
	})
	return done, block, err
}

// appliedBlock returns the block of an applied layer, or ErrOtherBlock if it cannot be
// the result of the proposed one.
func (l *Ledger) appliedBlock(ctx context.Context, id wire.BlockID, proposed *wire.InnerBlock) (*wire.Block, error) {
	if id == (wire.BlockID{}) {
		return nil, fmt.Errorf("%w: layer %v is empty", ErrOtherBlock, proposed.LayerIndex)
	}
	stored, err := db.ReadBlock(ctx, l.db, id)
	if err != nil {
		return nil, err
	}
	if stored == nil {
		return nil, fmt.Errorf("%w: %v", ErrBlockNotFound, id)
	}
	expected := *proposed
	expected.TxIDs = stored.TxIDs
	sameExceptTxs := (&wire.Block{InnerBlock: expected}).ID() == id
	if !sameExceptTxs || !subsequence(stored.TxIDs, proposed.TxIDs) {
		return nil, fmt.Errorf("%w: layer %v has %v", ErrOtherBlock, proposed.LayerIndex, id)
	}
	return stored, nil
}

// subsequence reports whether list contains the ids in their order.
func subsequence(ids, list []wire.TransactionID) bool {
	for _, id := range list {
		if len(ids) > 0 && ids[0] == id {
			ids = ids[1:]
		}
	}
	return len(ids) == 0
}
