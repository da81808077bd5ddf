package mempool

import (
	"cmp"
	"iter"
	"slices"
)

// MaxPending is the number of an account's pending nonces at which local clients cannot add another. A proposal
// takes MaxNonces of them.
const MaxPending = 10 * MaxNonces

// maxCosted is the number of nonces whose cost is counted. Peers can make a queue longer, and anybody can query it.
const maxCosted = 10 * MaxPending

// queue has the best transaction for each pending nonce of an account, in order of nonce.
type queue []*Tx

// find returns the position of a nonce, or where to insert it.
func (q queue) find(nonce uint64) (int, bool) {
	return slices.BinarySearchFunc(q, nonce, func(tx *Tx, nonce uint64) int {
		return cmp.Compare(tx.Header.Nonce, nonce)
	})
}

// with returns the queue with a transaction, unless its nonce has one that is as good. It may change q, as append does.
func (q queue) with(tx *Tx) queue {
	i, taken := q.find(tx.Header.Nonce)
	if !taken {
		return slices.Insert(q, i, tx)
	}
	if Better(tx, q[i], nil) {
		q[i] = tx
	}
	return q
}

// covered returns the transactions that a balance pays for, one after the other.
func (q queue) covered(balance uint64) iter.Seq[*Tx] {
	return func(yield func(*Tx) bool) {
		left := balance
		for _, tx := range q[:min(len(q), maxCosted)] {
			if tx.Spending() > left {
				continue
			}
			left -= tx.Spending()
			if !yield(tx) {
				return
			}
		}
	}
}

// remainder returns what the transactions leave of a balance. The cost of replaced, which may be nil, does not count.
func (q queue) remainder(balance uint64, replaced *Tx) uint64 {
	left := balance
	for tx := range q.covered(balance) {
		if tx != replaced {
			left -= tx.Spending()
		}
	}
	return left
}

// admit returns a RuleError if a new transaction would not be executed, or would displace another one by accident.
func (q queue) admit(tx *Tx, nextNonce, balance uint64) error {
	var rival *Tx
	if i, taken := q.find(tx.Header.Nonce); taken {
		rival = q[i]
	}
	hasSpace := len(q) < MaxPending || tx.Header.Nonce-nextNonce < MaxPending // an early gap can always be filled
	switch {
	case rival != nil && rival.ID == tx.ID: // a repeat, while the first attempt is not stored
		return nil
	case rival != nil && !outbids(tx, rival):
		return violation(RuleNonceTaken)
	case rival == nil && !hasSpace:
		return violation(RuleQueueFull)
	case tx.Spending() > q.remainder(balance, rival):
		return violation(RuleBalance)
	}
	return nil
}

// outbids reports whether a transaction is meant to replace another, and does. The fee alone does not show the intent,
// because a larger amount can take more gas.
func outbids(tx, rival *Tx) bool {
	return tx.Header.GasPrice > rival.Header.GasPrice && tx.Header.Fee() > rival.Header.Fee()
}
