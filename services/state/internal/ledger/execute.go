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
	return l.change(ctx, func(tip db.Layer) (db.Layer, error) {
		order := executor.Order(tip.ID, layer)
		if errors.Is(order, executor.ErrApplied) {
			return l.repeated(ctx, layer, block)
		}
		if order != nil {
			return db.Layer{}, order
		}
		r, err := l.compute(ctx, layer, append([]wire.BlockID{block}, next...))
		if err != nil {
			return db.Layer{}, err
		}
		return l.persist(ctx, tip, r, nil)
	})
}

func (l *Ledger) repeated(ctx context.Context, layer wire.LayerID, block wire.BlockID) (db.Layer, error) {
	have, found, err := db.LayerAt(ctx, l.db, layer)
	switch {
	case err != nil:
		return db.Layer{}, err
	case !found:
		return db.Layer{}, fmt.Errorf("%w: layer %v", ErrGenesis, layer)
	case have.Block != block:
		return db.Layer{}, fmt.Errorf("%w: layer %v has %v", ErrOtherBlock, layer, have.Block)
	}
	return have, nil
}

// persist writes a run and returns its last layer. If also is not nil, it runs in the same
// transaction.
func (l *Ledger) persist(ctx context.Context, tip db.Layer, r *run, also func(pgx.Tx) error) (db.Layer, error) {
	started := time.Now()
	effects := &r.effects
	done := &r.layers[len(r.layers)-1]
	headers, settle, err := l.hooks.Applying(ctx, Application{
		Last: done.ID - 1, Empty: wire.IsZero(done.Block), Effects: effects, Txs: r.txs, After: l.after(effects),
	})
	if err != nil {
		return db.Layer{}, err
	}
	settled := time.Now()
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
		settle(false)
		return db.Layer{}, err
	}
	l.cache.commit(effects.Accounts)
	l.tip.Store(done)
	written := time.Now()
	settle(true)
	l.observe("settle", settled.Sub(started)+time.Since(written))
	l.observe("write", written.Sub(settled))
	l.written(effects)
	return *done, nil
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

// after returns a reader of accounts as they are once the effects are written.
func (l *Ledger) after(effects *vm.Effects) func(context.Context, []wire.Address) ([]wire.Account, error) {
	return func(ctx context.Context, addresses []wire.Address) ([]wire.Account, error) {
		known := make(map[wire.Address]wire.Account, len(addresses))
		for _, a := range addresses {
			known[a] = wire.Account{}
		}
		missing := make([]wire.Address, 0)
		for i := range effects.Accounts {
			if _, requested := known[effects.Accounts[i].Address]; requested {
				known[effects.Accounts[i].Address] = effects.Accounts[i]
			}
		}
		for _, a := range addresses {
			if known[a].Layer == 0 { // not changed
				missing = append(missing, a)
				delete(known, a)
			}
		}
		if err := l.readAccounts(ctx, missing, known); err != nil {
			return nil, err
		}
		out := make([]wire.Account, len(addresses))
		for i, a := range addresses {
			out[i] = known[a]
		}
		return out, nil
	}
}

// event returns the message of an event. Its id is the layer's seq, which differs between
// two applications of a layer.
func (l *Ledger) event(seq int64, body events.Body) (contract.Outgoing, error) {
	return l.events(strconv.FormatInt(seq, 10), body)
}
