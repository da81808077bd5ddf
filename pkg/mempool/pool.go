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

// Len returns the number of transactions in all lists.
func (p *Pool) Len() int { return len(p.index) }

// Has reports whether a transaction is in its account's list.
func (p *Pool) Has(id wire.TransactionID) bool { return p.index[id] != nil }

// Local returns the transactions of local clients that are expected to be executed, in order of address and nonce.
func (p *Pool) Local() []*Tx {
	var out []*Tx
	for _, address := range p.sorted() {
		a := p.accounts[address]
		for tx := range a.queue.covered(a.balance) {
			if tx.Local {
				out = append(out, tx)
			}
		}
	}
	return out
}

// Projection returns the next nonce and the balance, in smidge, of an account after all its pending transactions.
// Unlike in spec 07 §13.1, those outside the list count too. The error comes from state.
func (p *Pool) Projection(address wire.Address, state vm.AccountReader) (nonce, balance uint64, err error) {
	a, err := p.account(address, state)
	if err != nil {
		return 0, 0, err
	}
	nonce = a.nonce
	if n := len(a.queue); n > 0 {
		nonce = a.queue[n-1].Header.Nonce + 1
	}
	return nonce, a.queue.remainder(a.balance, nil), nil
}

// account returns the estimate of an account. If the pool has none, it returns a new one without adding it.
func (p *Pool) account(address wire.Address, state vm.AccountReader) (*account, error) {
	if a := p.accounts[address]; a != nil {
		return a, nil
	}
	current, err := state.Account(address)
	return &account{nonce: current.NextNonce, balance: current.Balance}, err
}

// Add adds a verified transaction (spec 07 §13.2). Without an error the caller must
// store it, even if the pool does not keep it. Errors are a RuleError, or the errors of state.
func (p *Pool) Add(tx Tx, state vm.AccountReader) error {
	a, err := p.account(tx.Header.Principal, state)
	if err != nil {
		return err
	}
	if tx.Header.Nonce < a.nonce {
		return violation(RuleNonce)
	}
	if tx.Local {
		if err := a.queue.admit(&tx, a.nonce, a.balance); err != nil {
			return err
		}
	}
	if err := p.insert(a, &tx); err != nil {
		return err
	}
	a.queue = a.queue.with(&tx)
	p.accounts[tx.Header.Principal] = a
	return nil
}

// enqueue records a stored transaction without adding it to the list, which is left to the next reload. The error
// comes from state.
func (p *Pool) enqueue(tx Tx, state vm.AccountReader) error {
	a, err := p.account(tx.Header.Principal, state)
	if err != nil {
		return err
	}
	if tx.Header.Nonce >= a.nonce {
		a.queue = a.queue.with(&tx)
		a.more = true
		p.accounts[tx.Header.Principal] = a
	}
	return nil
}

func (p *Pool) insert(a *account, tx *Tx) error {
	if len(a.list) >= MaxNonces {
		a.more = true
		return nil
	}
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

func (p *Pool) sorted() []wire.Address {
	return slices.SortedFunc(maps.Keys(p.accounts), compareAddress)
}

func compareAddress(a, b wire.Address) int { return bytes.Compare(a[:], b[:]) }
