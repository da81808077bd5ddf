package ledger

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// Execute applies a layer with a block, zero for none, and as many of the next layers as fit the same
// transaction. It returns the marker of the last. If the first is already applied with that block,
// it only returns its marker.
func (l *Ledger) Execute(
	ctx context.Context, layer wire.LayerID, block wire.BlockID, next ...wire.BlockID,
) (db.Layer, error) {
	return l.changeAtTip(ctx, func(tip db.Layer) (db.Layer, error) {
		orderErr := executor.Order(tip.ID, layer)
		if errors.Is(orderErr, executor.ErrApplied) {
			return l.markerOfRepeat(ctx, layer, block)
		}
		if orderErr != nil {
			return db.Layer{}, orderErr
		}
		r, err := l.compute(ctx, layer, append([]wire.BlockID{block}, next...))
		if err != nil {
			return db.Layer{}, err
		}
		return l.persist(ctx, tip, r, nil)
	})
}

// markerOfRepeat returns the marker of a layer that is applied already, unless it has another block.
func (l *Ledger) markerOfRepeat(ctx context.Context, layer wire.LayerID, block wire.BlockID) (db.Layer, error) {
	applied, err := l.marker(ctx, layer)
	if err != nil {
		return db.Layer{}, err
	}
	if applied.Block != block {
		return db.Layer{}, fmt.Errorf("%w: layer %v has %v", ErrOtherBlock, layer, applied.Block)
	}
	return applied, nil
}

// marker reads the marker of a layer that is not above the tip. Only the layers before the genesis have none.
func (l *Ledger) marker(ctx context.Context, layer wire.LayerID) (db.Layer, error) {
	applied, found, err := db.LayerAt(ctx, l.db, layer)
	if err != nil {
		return db.Layer{}, err
	}
	if !found {
		return db.Layer{}, fmt.Errorf("%w: layer %v", ErrGenesis, layer)
	}
	return applied, nil
}

// persist writes a run, and returns its last layer. The cache, the tip and the mempool follow after the commit. If also
// is not nil, it runs in the same transaction.
func (l *Ledger) persist(ctx context.Context, tip db.Layer, r *run, also func(pgx.Tx) error) (db.Layer, error) {
	started := time.Now()
	effects := &r.effects
	last := &r.layers[len(r.layers)-1]
	headers, updateMempool, err := l.hooks.Applying(ctx, Application{
		Empty: wire.IsZero(last.Block), Effects: effects, Txs: r.txs,
		After: func(ctx context.Context, addresses []wire.Address) ([]wire.Account, error) {
			return l.accountsAfter(ctx, effects, addresses)
		},
	})
	if err != nil {
		return db.Layer{}, err
	}
	const committed = true
	prepared := time.Now()
	err = l.write(ctx, tip, func(tx pgx.Tx) error {
		if also != nil {
			if err := also(tx); err != nil {
				return err
			}
		}
		if err := db.WriteEffectsTx(ctx, tx, effects); err != nil {
			return err
		}
		if err := db.SetHeadersTx(ctx, tx, headers); err != nil {
			return err
		}
		return l.markTx(ctx, tx, r.layers)
	})
	if err != nil {
		updateMempool(!committed)
		return db.Layer{}, err
	}
	l.cache.commit(effects.Accounts)
	l.tip.Store(last)
	written := time.Now()
	updateMempool(committed)
	l.observe("settle", prepared.Sub(started)+time.Since(written))
	l.observe("write", written.Sub(prepared))
	l.written(effects)
	return *last, nil
}

// markTx writes the markers of layers, and their events.
func (l *Ledger) markTx(ctx context.Context, tx pgx.Tx, layers []db.Layer) (err error) {
	if err := db.WriteLayersTx(ctx, tx, layers); err != nil {
		return err
	}
	messages := make([]contract.Outgoing, len(layers))
	for i, done := range layers {
		if messages[i], err = l.event(done.Seq, &events.LayerExecuted{Layer: done.ID, Block: done.Block}); err != nil {
			return err
		}
	}
	return outbox.AddTx(ctx, tx, messages...)
}

// accountsAfter returns accounts as they will be once the effects are written, in the order of the addresses.
func (l *Ledger) accountsAfter(
	ctx context.Context, effects *vm.Effects, addresses []wire.Address,
) ([]wire.Account, error) {
	requested := make(map[wire.Address]bool, len(addresses))
	for _, address := range addresses {
		requested[address] = true
	}
	accounts := make(map[wire.Address]wire.Account, len(addresses))
	for _, changed := range effects.Accounts {
		if requested[changed.Address] {
			accounts[changed.Address] = changed
		}
	}
	var unchanged []wire.Address
	for _, address := range addresses {
		if _, changed := accounts[address]; !changed {
			unchanged = append(unchanged, address)
		}
	}
	if err := l.readAccounts(ctx, unchanged, accounts); err != nil {
		return nil, err
	}
	return slicesx.Map(addresses, func(address *wire.Address) wire.Account { return accounts[*address] }), nil
}

// event returns the message of an event. Its id is the layer's seq, which differs between
// two applications of a layer.
func (l *Ledger) event(seq int64, body events.Body) (contract.Outgoing, error) {
	return l.events(strconv.FormatInt(seq, 10), body)
}
