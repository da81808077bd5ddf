package mempool

import (
	"slices"
)

// candidate is the transaction selected for a nonce.
type candidate struct {
	tx *Tx
	// post is the balance after it.
	post uint64
}

// account is the estimate for one principal.
type account struct {
	nonce, balance uint64 // of the state, at creation or last reset
	list           []candidate
	queue          queue
	// more: the database has transactions that may be added later.
	more bool
}

// find returns the position of a nonce in the list, or where to insert it.
func (a *account) find(nonce uint64) (int, bool) {
	return slices.BinarySearchFunc(a.list, nonce, func(c candidate, nonce uint64) int {
		switch {
		case c.tx.Header.Nonce < nonce:
			return -1
		case c.tx.Header.Nonce > nonce:
			return 1
		}
		return 0
	})
}

// before returns the balance before the transaction at position i.
func (a *account) before(i int) uint64 {
	if i == 0 {
		return a.balance
	}
	return a.list[i-1].post
}

// settle computes the balances from position i on again, and drops and returns the
// transactions that exceed the balance. A later one may still be affordable.
func (a *account) settle(i int) (dropped []*Tx) {
	balance := a.before(i)
	retained := a.list[:i]
	for _, c := range a.list[i:] {
		spending := c.tx.Spending()
		if spending > balance {
			dropped = append(dropped, c.tx)
			continue
		}
		balance -= spending
		retained = append(retained, candidate{tx: c.tx, post: balance})
	}
	a.list = retained
	a.more = a.more || len(dropped) > 0
	return dropped
}

// fill replaces the list by the best transactions of txs, which must be sorted by
// nonce. With a seed, the selection is that for a block.
func (a *account) fill(txs []Tx, seed []byte) {
	a.list = nil
	a.more = false
	groups := 0
	balance := a.balance
	for start := 0; start < len(txs); groups++ {
		end := start + 1
		for end < len(txs) && txs[end].Header.Nonce == txs[start].Header.Nonce {
			end++
		}
		group := txs[start:min(end, start+MaxPerNonce)]
		start = end
		if len(a.list) == MaxNonces || group[0].Header.Nonce < a.nonce {
			continue
		}
		if best := bestOf(group, balance, seed); best != nil {
			balance -= best.Spending()
			a.list = append(a.list, candidate{tx: best, post: balance})
		}
	}
	a.more = groups > len(a.list)
}

// bestOf returns the best affordable transaction of one nonce.
func bestOf(group []Tx, balance uint64, seed []byte) (best *Tx) {
	for i := range group {
		tx := &group[i]
		isBestAffordable := tx.Spending() <= balance && (best == nil || Better(tx, best, seed))
		if isBestAffordable {
			best = tx
		}
	}
	return best
}
