package mempool

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Select returns the transactions for the proposals of a layer: those with the highest
// fees up to the gas limit, in nonce order per account (spec 07 §15.1). candidates is
// the result of Pool.Candidates. The result is used for all identities of a node.
func Select(candidates [][]*Tx, gasLimit uint64) []*Tx {
	h := newHeads(candidates)
	var out []*Tx
	for gasLimit > 0 {
		for len(h) > 0 && h[0].txs[0].Header.MaxGas > gasLimit {
			h.pop() // with the whole account, because its later nonces cannot be executed first
		}
		if len(h) == 0 {
			break
		}
		tx := h[0].txs[0]
		gasLimit -= tx.Header.MaxGas
		out = append(out, tx)
		h.advance()
	}
	return out
}

// Propose returns the transactions for one proposal with at most n transactions: the
// whole sequence, or n random ones, in nonce order per account. The seed should be
// random.
func Propose(sequence []*Tx, n int, seed [32]byte) []wire.TransactionID {
	if len(sequence) <= n {
		out := make([]wire.TransactionID, len(sequence))
		for i, tx := range sequence {
			out[i] = tx.ID
		}
		return out
	}
	return shuffled(sequence, n, seed)
}

// shuffled returns n random transactions of txs. txs must be in nonce order per
// account, and so is the result.
func shuffled(txs []*Tx, n int, seed [32]byte) []wire.TransactionID {
	queues := make(map[wire.Address][]*Tx)
	for _, tx := range txs {
		queues[tx.Header.Principal] = append(queues[tx.Header.Principal], tx)
	}
	drawn := drawn(slices.Clone(txs), queues, n, seed)
	out := make([]wire.TransactionID, len(drawn))
	for i, tx := range drawn {
		out[i] = tx.ID
	}
	return out
}

// drawn shuffles places and returns, for each of the first n, the next transaction in
// the queue of its principal.
func drawn(places []*Tx, queues map[wire.Address][]*Tx, n int, seed [32]byte) []*Tx {
	shuffle(seed, places)
	out := make([]*Tx, 0, min(n, len(places)))
	for _, place := range places[:min(n, len(places))] {
		queue := queues[place.Header.Principal]
		out = append(out, queue[0])
		queues[place.Header.Principal] = queue[1:]
	}
	return out
}

// heads is a heap of accounts, sorted by the fee of the next transaction, the highest first.
type heads []head

type head struct {
	fee uint64 // of txs[0]
	txs []*Tx
}

func newHeads(candidates [][]*Tx) heads {
	h := make(heads, 0, len(candidates))
	for _, txs := range candidates {
		if len(txs) > 0 {
			h = append(h, head{fee: txs[0].Header.Fee(), txs: txs})
		}
	}
	for i := len(h)/2 - 1; i >= 0; i-- {
		h.down(i)
	}
	return h
}

// before compares by higher fee, then earlier reception, then smaller id.
func (h heads) before(i, j int) bool {
	a := &h[i]
	b := &h[j]
	switch {
	case a.fee != b.fee:
		return a.fee > b.fee
	case a.txs[0].Received != b.txs[0].Received:
		return a.txs[0].Received < b.txs[0].Received
	}
	return wire.Compare(a.txs[0].ID, b.txs[0].ID) < 0
}

func (h heads) down(i int) {
	for {
		best := i
		for child := 2*i + 1; child <= 2*i+2 && child < len(h); child++ {
			if h.before(child, best) {
				best = child
			}
		}
		if best == i {
			return
		}
		h[i], h[best] = h[best], h[i]
		i = best
	}
}

// pop removes the first account.
func (h *heads) pop() {
	last := len(*h) - 1
	(*h)[0] = (*h)[last]
	(*h)[last] = head{}
	*h = (*h)[:last]
	h.down(0)
}

// advance replaces the first account's transaction by its next one.
func (h *heads) advance() {
	first := &(*h)[0]
	if first.txs = first.txs[1:]; len(first.txs) == 0 {
		h.pop()
		return
	}
	first.fee = first.txs[0].Header.Fee()
	h.down(0)
}
