package mempool

import (
	"cmp"
	"container/heap"
	"math/bits"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Proposal is a list of transactions with the weight behind it.
type Proposal struct {
	// Weight is above 0. The sum over the proposals of a layer must be below 2^63.
	Weight uint64
	Txs    []wire.TransactionID
}

// FairBlockTxs is BlockTxs under the strict rules (spec 10 §10). The proposals take turns, so that each fills a part of
// the block that follows its weight. Of two proposals whose turns are equally due, the earlier one goes first. txs must
// have each transaction of the proposals once.
//
// Prices decide nothing here, because a price binds nobody while the nodes may disagree on the balances. For the same
// reason it does not matter which transactions the node has applied.
func FairBlockTxs(proposals []Proposal, txs []BlockTx, seed [32]byte, gasLimit uint64) []wire.TransactionID {
	places := placesOf(proposals, txs, seed)
	var due turns
	for i, p := range proposals {
		first := &turn{rank: i, weight: p.Weight, rest: p.Txs}
		if first.advance(places) {
			due = append(due, first)
		}
	}
	heap.Init(&due)
	block := fairBlock{isLimited: gasLimit > 0, gasLeft: gasLimit}
	for len(due) > 0 && len(block.txs) < wire.MaxProposalTxs { // a block with more cannot be encoded
		next := due[0]
		if !next.place.isTaken { // otherwise another proposal has paid for it meanwhile
			next.place.isTaken = true
			next.spent += next.place.gas
			block.addNextOf(next.place.payer)
		}
		if next.advance(places) {
			heap.Fix(&due, 0)
		} else {
			heap.Pop(&due)
		}
	}
	return block.txs
}

// fairBlock is the list of a block while it is filled.
type fairBlock struct {
	txs       []wire.TransactionID
	isLimited bool
	gasLeft   uint64
}

// addNextOf adds the payer's lowest nonce, whichever nonce has won the place. So no end of the block voids a nonce.
func (b *fairBlock) addNextOf(p *payer) {
	tx := p.waiting[0]
	if b.isLimited {
		if tx.Header.MaxGas > b.gasLeft { // it stays the lowest nonce, so the payer gets no further place
			return
		}
		b.gasLeft -= tx.Header.MaxGas
	}
	p.waiting = p.waiting[1:]
	b.txs = append(b.txs, tx.ID)
}

// turn is a proposal that waits for its next place.
type turn struct {
	rank   int
	weight uint64
	// spent is the gas of the places that the proposal has taken.
	spent uint64
	place *place
	rest  []wire.TransactionID
}

// advance moves to the proposal's next place that is free, and reports whether there is one.
func (t *turn) advance(places map[wire.TransactionID]*place) bool {
	for len(t.rest) > 0 {
		t.place = places[t.rest[0]]
		t.rest = t.rest[1:]
		if t.place != nil && !t.place.isTaken {
			return true
		}
	}
	return false
}

// turns is a heap. Its top is the proposal that will have spent the least gas for its weight once it has its place.
// That place counts, or each of many small identities would get one at once.
type turns []*turn

// Len implements heap.Interface.
func (h *turns) Len() int { return len(*h) }

// Less implements heap.Interface.
func (h *turns) Less(i, j int) bool {
	a := (*h)[i]
	b := (*h)[j]
	highA, lowA := bits.Mul64(a.spent+a.place.gas, b.weight)
	highB, lowB := bits.Mul64(b.spent+b.place.gas, a.weight)
	return cmp.Or(cmp.Compare(highA, highB), cmp.Compare(lowA, lowB), cmp.Compare(a.rank, b.rank)) < 0
}

// Swap implements heap.Interface.
func (h *turns) Swap(i, j int) { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }

// Push implements heap.Interface.
func (h *turns) Push(t any) { *h = append(*h, t.(*turn)) }

// Pop implements heap.Interface.
func (h *turns) Pop() any {
	last := len(*h) - 1
	top := (*h)[last]
	*h = (*h)[:last]
	return top
}
