package pool

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

var _ ledger.Hooks = (*Pool)(nil)

// Applying implements ledger.Hooks (spec 07 §13.6). It starts to read the pending transactions of the accounts that the
// layer affects. The returned function must be called: it ends this reload, and updates the pool if the layer was
// committed.
func (p *Pool) Applying(ctx context.Context, layer ledger.Application) ([]db.Header, func(committed bool), error) {
	if layer.Empty {
		return nil, p.afterEmptyLayers(layer.Effects.Layer), nil
	}
	executed, ineffective, headers := settled(layer)
	p.mu.Lock()
	settlement, err := p.pool.Settle(layer.Effects.Layer-1, layer.Effects.Layer, executed, ineffective)
	p.mu.Unlock()
	if err != nil {
		return nil, nil, err
	}
	p.reloadMu.Lock()
	p.beginReload()
	// Read in parallel to the layer's commit: executed transactions are left out either
	// way.
	read, ctx := actor.NewGroup(ctx)
	var snapshots []mempool.Snapshot
	read.Go(func() (err error) {
		snapshots, err = p.snapshots(ctx, layer, settlement.Reload)
		return err
	})
	return headers, func(committed bool) {
		defer p.reloadMu.Unlock()
		if !committed {
			read.Stop()
			p.endReload(nil)
			return
		}
		readErr := read.Wait()
		p.endReload(func() {
			p.setApplied(layer.Effects.Layer)
			p.changed = make(map[wire.Address]*wire.Account, len(layer.Effects.Accounts))
			for i := range layer.Effects.Accounts {
				p.changed[layer.Effects.Accounts[i].Address] = &layer.Effects.Accounts[i]
			}
			if readErr != nil {
				p.behind = true // Repair reloads it
				return
			}
			p.pool.Reload(snapshots)
		})
	}, nil
}

// settled returns the transactions of the layer in the terms of the mempool, and the
// headers to store. Executed transactions have theirs with the result.
func settled(layer ledger.Application) (executed, ineffective []mempool.Settled, headers []db.Header) {
	before := make(map[wire.TransactionID]mempool.Stored, len(layer.Txs))
	for _, tx := range layer.Txs {
		before[tx.ID] = mempool.Raw
		if tx.HadHeader {
			before[tx.ID] = mempool.WithHeader
		}
	}
	executed = make([]mempool.Settled, len(layer.Effects.Executed))
	for i := range layer.Effects.Executed {
		result := &layer.Effects.Executed[i]
		executed[i] = mempool.Settled{ID: result.ID, Principal: result.Header.Principal, Stored: before[result.ID]}
	}
	for _, result := range layer.Effects.Ineffective {
		if result.Header == nil {
			continue
		}
		ineffective = append(ineffective, mempool.Settled{
			ID: result.ID, Principal: result.Header.Principal, Stored: before[result.ID],
		})
		if before[result.ID] < mempool.WithHeader {
			headers = append(headers, db.Header{ID: result.ID, Header: *result.Header})
		}
	}
	return executed, ineffective, headers
}

// snapshots returns the accounts that the pool must recompute.
func (p *Pool) snapshots(ctx context.Context, a ledger.Application, reload []wire.Address) ([]mempool.Snapshot, error) {
	if len(reload) == 0 {
		return nil, nil
	}
	accounts, err := a.After(ctx, reload)
	if err != nil {
		return nil, err
	}
	pending, err := db.PendingOf(ctx, p.db, accounts)
	if err != nil {
		return nil, err
	}
	executed := make(map[wire.TransactionID]bool, len(a.Effects.Executed))
	for i := range a.Effects.Executed {
		executed[a.Effects.Executed[i].ID] = true
	}
	pending = executable(accounts, pending, executed)
	return db.Snapshots(accounts, pending), nil
}

// afterEmptyLayers returns what follows the write of empty layers, which change no account.
func (p *Pool) afterEmptyLayers(last wire.LayerID) func(committed bool) {
	return func(committed bool) {
		if !committed {
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.setApplied(last)
	}
}
