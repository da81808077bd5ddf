package mempool

import (
	"bytes"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Pool caches pending transactions (spec 07 §13). It is not safe for concurrent use.
type Pool struct {
	accounts map[wire.Address]*account
	index    map[wire.TransactionID]*Tx
}

// NewPool returns an empty pool.
func NewPool() *Pool {
	return &Pool{accounts: map[wire.Address]*account{}, index: map[wire.TransactionID]*Tx{}}
}

// Len returns the number of transactions in the pool.
func (p *Pool) Len() int { return len(p.index) }

// Has reports whether a transaction is in the pool.
func (p *Pool) Has(id wire.TransactionID) bool { return p.index[id] != nil }

// Tracked reports whether the pool has an estimate for the account, and whether the
// database has more of its transactions.
func (p *Pool) Tracked(a wire.Address) (tracked, more bool) {
	if account := p.accounts[a]; account != nil {
		return true, account.more
	}
	return false, false
}

// Projection returns the next nonce and the balance, in smidge, of an account after all
// its pending transactions (spec 07 §13.1). The error comes from state.
func (p *Pool) Projection(a wire.Address, state vm.AccountReader) (nonce, balance uint64, err error) {
	if account := p.accounts[a]; account != nil {
		return account.nextNonce(), account.available(), nil
	}
	current, err := state.Account(a)
	return current.NextNonce, current.Balance, err
}

// Add adds a verified transaction (spec 07 §13.2). Without an error the caller must
// store it, even if the pool does not keep it. Errors are a RuleError with RuleNonce
// or RuleBalance, or the errors of state.
func (p *Pool) Add(tx Tx, state vm.AccountReader) error {
	principal := tx.Header.Principal
	a := p.accounts[principal]
	if a == nil {
		current, err := state.Account(principal)
		if err != nil {
			return err
		}
		a = &account{nonce: current.NextNonce, balance: current.Balance}
		p.accounts[principal] = a
	}
	defer p.drop(principal)
	if tx.Header.Nonce < a.nonce {
		return violation(RuleNonce)
	}
	if len(a.list) >= MaxNonces {
		a.more = true
		return nil
	}
	return p.insert(a, &tx)
}

func (p *Pool) insert(a *account, tx *Tx) error {
	i, used := a.find(tx.Header.Nonce)
	balance := a.before(i)
	if used {
		balance = a.list[i].post + a.list[i].tx.Spending()
	}
	if balance < tx.Spending() {
		return violation(RuleBalance)
	}
	switch {
	case !used:
		a.list = slices.Insert(a.list, i, candidate{tx: tx})
	case Better(tx, a.list[i].tx, nil):
		delete(p.index, a.list[i].tx.ID)
		a.list[i].tx = tx
	default:
		return nil
	}
	p.index[tx.ID] = tx
	for _, dropped := range a.settle(i) {
		delete(p.index, dropped.ID)
	}
	return nil
}

// drop drops the estimate of an account without pending transactions.
func (p *Pool) drop(principal wire.Address) {
	a := p.accounts[principal]
	isEmpty := a != nil && len(a.list) == 0 && !a.more
	if isEmpty {
		delete(p.accounts, principal)
	}
}

// Link records that a proposal or a block of the layer includes the transactions; a
// proposal has the empty block id. As in go-spacemesh, it stops at the first one that
// is not in the pool (spec 07 §13.4).
func (p *Pool) Link(layer wire.LayerID, block wire.BlockID, ids []wire.TransactionID) {
	for _, id := range ids {
		tx := p.index[id]
		if tx == nil {
			return
		}
		if tx.Layer == 0 || layer < tx.Layer {
			tx.Layer = layer
		}
		tx.Block = block
	}
}

// Candidates returns, for each account with transactions that are not in a block or
// proposal, its transactions from the first of these on, in order of nonce (spec 07
// §13.5). Accounts are in ascending order of address. The result must not be changed.
func (p *Pool) Candidates() [][]*Tx {
	var out [][]*Tx
	for _, address := range p.sorted() {
		list := p.accounts[address].list
		first := slices.IndexFunc(list, func(c candidate) bool { return c.tx.Layer == 0 })
		if first < 0 {
			continue
		}
		txs := make([]*Tx, 0, len(list)-first)
		for _, c := range list[first:] {
			txs = append(txs, c.tx)
		}
		out = append(out, txs)
	}
	return out
}

func (p *Pool) sorted() []wire.Address {
	return slices.SortedFunc(maps.Keys(p.accounts), compareAddress)
}

func compareAddress(a, b wire.Address) int { return bytes.Compare(a[:], b[:]) }
