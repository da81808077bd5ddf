package pool

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// Pool is the mempool. It is safe for concurrent use.
type Pool struct {
	db       *store.DB
	gasLimit uint64

	// reloadMu is held during a reload.
	reloadMu sync.Mutex

	mu       sync.Mutex
	pool     *mempool.Pool
	applied  wire.LayerID
	proposed proposals
	stale    bool
	// journal has the transactions that were added since a reload began; nil if none
	// runs.
	journal  []added
	selected sequence
	// changed has the accounts that the last block has changed.
	changed map[wire.Address]*wire.Account
}

// latestAccounts corrects accounts that were read before the last layer was applied. With an old nonce, the pool would
// propose transactions that peers refuse.
type latestAccounts struct {
	vm.AccountReader
	changed map[wire.Address]*wire.Account
}

// Account implements vm.AccountReader.
func (c latestAccounts) Account(address wire.Address) (wire.Account, error) {
	if account, ok := c.changed[address]; ok {
		return *account, nil
	}
	return c.AccountReader.Account(address)
}

type added struct {
	tx    mempool.Tx
	state vm.AccountReader
}

// sequence has the transactions from which proposals of a layer are filled.
type sequence struct {
	layer, applied wire.LayerID
	valid          bool
	txs            []*mempool.Tx
}

// New returns an empty pool; Changed fills it.
func New(d *store.DB, gasLimit uint64) *Pool {
	return &Pool{db: d, gasLimit: gasLimit, pool: mempool.NewPool(), proposed: proposals{}}
}

// Len returns the number of transactions.
func (p *Pool) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Len()
}

// Receive completes validations in the pool; each has its own error. The caller must
// store the transactions that are to be stored, or call Invalidate.
func (p *Pool) Receive(outcomes []mempool.Outcome, accounts vm.AccountReader) []error {
	p.mu.Lock()
	defer p.mu.Unlock()
	errs := make([]error, len(outcomes))
	for i := range outcomes {
		outcomes[i], errs[i] = p.pool.Receive(outcomes[i], latestAccounts{accounts, p.changed})
		entered := errs[i] == nil && outcomes[i].Store == mempool.WithHeader
		reloading := p.journal != nil
		if entered && reloading {
			p.journal = append(p.journal, added{outcomes[i].Tx, accounts})
		}
	}
	return errs
}

// Link records that a stored block includes transactions, or, with the empty block id,
// that a proposal lists them.
func (p *Pool) Link(layer wire.LayerID, block wire.BlockID, ids []wire.TransactionID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if layer <= p.applied {
		return
	}
	p.pool.Link(layer, block, ids)
	if block == (wire.BlockID{}) {
		p.proposed.add(layer, ids)
	}
}

// Unneeded returns those transactions that are neither in the pool nor in a proposal of a layer that is not applied.
func (p *Pool) Unneeded(ids []wire.TransactionID) (unneeded []wire.TransactionID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range ids {
		if !p.pool.Has(id) && p.proposed.firstLayerOf(id) == 0 {
			unneeded = append(unneeded, id)
		}
	}
	return unneeded
}

// Projection returns the next nonce and the balance of an account after all its
// transactions in the pool.
func (p *Pool) Projection(a wire.Address, accounts vm.AccountReader) (nonce, balance uint64, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Projection(a, accounts)
}

// Select returns up to n transactions for a proposal of a layer. All local identities
// select from the same sequence, which is made once per layer.
func (p *Pool) Select(layer wire.LayerID, n int, seed [32]byte) []wire.TransactionID {
	p.mu.Lock()
	upToDate := p.selected.valid && p.selected.layer == layer && p.selected.applied == p.applied
	if !upToDate {
		candidates := p.pool.Candidates()
		// Copies: the pool changes its transactions, and the sequence is
		// shuffled without the lock.
		for i, txs := range candidates {
			for j, tx := range txs {
				copied := *tx
				candidates[i][j] = &copied
			}
		}
		txs := mempool.Select(candidates, p.gasLimit)
		p.selected = sequence{layer: layer, applied: p.applied, valid: true, txs: txs}
	}
	txs := p.selected.txs
	p.mu.Unlock()
	return mempool.Propose(txs, n, seed)
}

// Invalidate marks the pool as stale: a transaction that was added may not be stored.
func (p *Pool) Invalidate() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stale = true
}

// Repair reloads the pool if it is stale.
func (p *Pool) Repair(ctx context.Context) error {
	p.mu.Lock()
	stale := p.stale
	applied := p.applied
	p.mu.Unlock()
	if !stale {
		return nil
	}
	return p.Changed(ctx, applied)
}

// Changed reloads the pool from the database (spec 07 §13.7).
func (p *Pool) Changed(ctx context.Context, applied wire.LayerID) error {
	p.reloadMu.Lock()
	defer p.reloadMu.Unlock()
	p.beginReload()
	p.mu.Lock()
	p.stale = true // until the reload has succeeded
	p.changed = nil
	p.mu.Unlock()
	pending, err := db.AllPending(ctx, p.db, applied)
	if err != nil {
		p.endReload(nil)
		return err
	}
	var principals []wire.Address
	seen := make(map[wire.Address]struct{})
	for i := range pending {
		a := pending[i].Header.Principal
		if _, again := seen[a]; !again {
			seen[a] = struct{}{}
			principals = append(principals, a)
		}
	}
	found, err := state.AccountsAt(ctx, p.db, principals, state.Latest)
	if err != nil {
		p.endReload(nil)
		return err
	}
	snapshots := db.Snapshots(found, executable(found, pending, nil))
	p.endReload(func() {
		p.setApplied(applied)
		p.stale = false
		p.proposed.markPacked(snapshots)
		p.pool.Rebuild(snapshots)
	})
	return nil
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

// beginReload starts to record added transactions.
func (p *Pool) beginReload() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.journal = []added{}
}

// endReload calls change, if there is one, and adds the recorded transactions again.
func (p *Pool) endReload(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	journal := p.journal
	p.journal = nil
	if change == nil {
		return
	}
	change()
	for _, a := range journal {
		// A transaction that is no longer valid stays stored.
		_ = p.pool.Add(a.tx, latestAccounts{a.state, p.changed})
	}
}

// setApplied records the last applied layer, and drops what was made for an earlier one. The caller holds mu.
func (p *Pool) setApplied(layer wire.LayerID) {
	p.applied = layer
	p.selected = sequence{}
	p.proposed.dropThrough(layer)
}
