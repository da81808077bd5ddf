package ledger

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// runBytes limits the blocks of a run of several layers, to some 16,000 transactions.
const runBytes = 512 << 10

// run has consecutive layers that are executed, and are written in one transaction.
type run struct {
	layers []db.Layer
	// effects has the effects of all layers in their order, with the number of the last.
	effects vm.Effects
	txs     []BlockTx
}

// add appends an executed layer to the run.
func (r *run) add(block wire.BlockID, e *vm.Effects) {
	r.layers = append(r.layers, db.Layer{
		ID: e.Layer, Block: block, Root: new(e.StateRoot),
		Executed: uint32(len(e.Executed)), Ineffective: uint32(len(e.Ineffective)),
	})
	if len(r.layers) == 1 {
		r.effects = *e
		return
	}
	r.effects = vm.Effects{
		Layer: e.Layer, Accounts: append(r.effects.Accounts, e.Accounts...),
		Rewards:     append(r.effects.Rewards, e.Rewards...),
		Executed:    append(r.effects.Executed, e.Executed...),
		Ineffective: append(r.effects.Ineffective, e.Ineffective...),
	}
}

// compute executes the first layer, and as many of the following ones as fit a run. Empty layers
// are a run of their own, because the mempool treats them differently. It writes nothing.
func (l *Ledger) compute(ctx context.Context, first wire.LayerID, ids []wire.BlockID) (*run, error) {
	if wire.IsZero(ids[0]) {
		return l.computeEmpty(first, ids)
	}
	blocks, err := db.ReadBlocks(ctx, l.db, ids, runBytes)
	switch {
	case err != nil:
		return nil, err
	case blocks[0] == nil:
		return nil, fmt.Errorf("%w: %v", ErrBlockNotFound, ids[0])
	case blocks[0].LayerIndex != first:
		return nil, fmt.Errorf("%w: %v is of layer %v", ErrWrongLayer, ids[0], blocks[0].LayerIndex)
	}
	effects, txs, err := l.apply(ctx, blocks[:runLength(blocks)]...)
	r := new(run)
	for i := range effects {
		effects[i].SetBlock(ids[i])
		r.add(ids[i], &effects[i])
	}
	r.txs = txs
	return r, err
}

// computeEmpty executes the layers before the first one with a block.
func (l *Ledger) computeEmpty(first wire.LayerID, ids []wire.BlockID) (*run, error) {
	r := new(run)
	for i, id := range ids {
		if !wire.IsZero(id) {
			break
		}
		layer := first + wire.LayerID(i)
		effects, err := l.executor.Execute(layer-1, layer, nil, nil) // without a block it needs no reader
		if err != nil {
			return nil, err
		}
		r.add(id, &effects)
	}
	return r, nil
}

// runLength returns how many of the first blocks are of consecutive layers and share no transaction.
// Executing a transaction changes its row, which a later layer has to read again.
func runLength(blocks []*wire.Block) int {
	seen := make(map[wire.TransactionID]bool)
	for i := 1; i < len(blocks); i++ {
		before := blocks[i-1]
		b := blocks[i]
		for _, id := range before.TxIDs {
			seen[id] = true
		}
		consecutive := b != nil && b.LayerIndex == before.LayerIndex+1
		if !consecutive || slices.ContainsFunc(b.TxIDs, func(id wire.TransactionID) bool { return seen[id] }) {
			return i
		}
	}
	return len(blocks)
}

// apply executes blocks one after another, and returns the effects of each.
func (l *Ledger) apply(ctx context.Context, blocks ...*wire.Block) ([]vm.Effects, []BlockTx, error) {
	started := time.Now()
	in, err := l.load(ctx, blocks)
	if err != nil {
		return nil, nil, err
	}
	loaded := time.Now()
	effects := make([]vm.Effects, len(blocks))
	for i, b := range blocks {
		if i > 0 {
			in.advance(blocks[i-1], &effects[i-1])
		}
		if effects[i], err = l.executor.Execute(b.LayerIndex-1, b.LayerIndex, b, in); err != nil {
			return nil, nil, err
		}
	}
	l.observe("load", loaded.Sub(started))
	l.observe("apply", time.Since(loaded))
	txs := make([]BlockTx, len(in.ids))
	for i := range txs {
		txs[i] = BlockTx{in.ids[i], in.hadHeader[i]}
	}
	return effects, txs, nil
}
