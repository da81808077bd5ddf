package pool

import (
	"context"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// Invalidate marks the pool as stale.
func (p *Pool) Invalidate() { p.stale.Store(true) }

// Repair reloads the pool if it is stale or behind.
func (p *Pool) Repair(ctx context.Context) error {
	p.reloadMu.Lock()
	defer p.reloadMu.Unlock()
	if !p.stale.Load() && !p.behind {
		return nil
	}
	return p.rebuild(ctx)
}

// Changed implements ledger.Hooks.
func (p *Pool) Changed(ctx context.Context, applied wire.LayerID) error {
	p.reloadMu.Lock()
	defer p.reloadMu.Unlock()
	p.mu.Lock()
	p.behind = true
	p.changed = nil
	p.setApplied(applied)
	p.mu.Unlock()
	return p.rebuild(ctx)
}

// rebuild reloads all accounts (spec 07 §13.7). The caller holds reloadMu.
func (p *Pool) rebuild(ctx context.Context) error {
	p.stale.Store(false) // first, so that a failure to store during this reload causes another
	p.beginReload()
	snapshots, err := p.allSnapshots(ctx)
	if err != nil {
		p.Invalidate()
		p.endReload(nil)
		return err
	}
	p.endReload(func() {
		p.behind = false
		p.selected = sequence{}
		p.pool.Rebuild(snapshots)
	})
	return nil
}

func (p *Pool) allSnapshots(ctx context.Context) ([]mempool.Snapshot, error) {
	pending, err := db.AllPending(ctx, p.db)
	if err != nil {
		return nil, err
	}
	principals := make(map[wire.Address]struct{})
	for i := range pending {
		principals[pending[i].Header.Principal] = struct{}{}
	}
	accounts, err := state.AccountsAt(ctx, p.db, slices.Collect(maps.Keys(principals)), state.Latest)
	if err != nil {
		return nil, err
	}
	return db.Snapshots(accounts, executable(accounts, pending, nil)), nil
}

// executable returns the pending transactions from their accounts' next nonces on,
// without those that were just executed. One without a fee came with a block; peers refuse a proposal with it.
func executable(accounts []wire.Account, pending []mempool.Tx, executed map[wire.TransactionID]bool) []mempool.Tx {
	next := make(map[wire.Address]uint64, len(accounts))
	for i := range accounts {
		next[accounts[i].Address] = accounts[i].NextNonce
	}
	out := pending[:0]
	for _, tx := range pending {
		nonce, known := next[tx.Header.Principal]
		stillPending := known && tx.Header.Nonce >= nonce && !executed[tx.ID]
		if stillPending && tx.Header.Fee() != 0 {
			out = append(out, tx)
		}
	}
	return out
}

// beginReload starts the journal, with the arrivals that are not stored yet.
func (p *Pool) beginReload() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.journal = append([]*arrival{}, p.unstored...)
}

// endReload ends the journal. Unless change is nil, it calls change, and then adds the journal's transactions again.
func (p *Pool) endReload(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	journal := p.journal
	p.journal = nil
	if change == nil {
		return
	}
	change()
	for _, batch := range journal {
		for _, outcome := range batch.verified {
			if err := p.pool.Restore(outcome, latestAccounts{batch.accounts, p.changed}); err != nil {
				p.behind = true
			}
		}
	}
}
