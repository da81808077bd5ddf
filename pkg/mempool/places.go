package mempool

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// place is the right to one transaction of a payer in a block. Each nonce that the block may use gives one.
type place struct {
	payer *payer
	// gas is the most that a transaction of the payer needs, up to this nonce. A lower nonce may fill the place.
	gas     uint64
	isTaken bool
}

// payer is a principal in the proposals of a layer.
type payer struct {
	nonces map[uint64]*listedNonce
	// waiting has the transactions that the block may use and does not have yet, in order of nonce.
	waiting []*Tx
}

// listedNonce has the transactions with one principal and nonce.
type listedNonce struct {
	payer  *payer
	rivals []*listedTx
	// listed is the weight of the proposals with this nonce, and highest the part that has no higher one.
	listed, highest uint64
	// countedFor is the last proposal in listed, which may have several rivals.
	countedFor *Proposal
}

type listedTx struct {
	*Tx
	nonce *listedNonce
	// listed is the weight of the proposals with this transaction.
	listed uint64
}

// placesOf returns the places of a layer, by the transactions that lead to them. A transaction whose nonce is left out
// has none.
func placesOf(proposals []Proposal, txs []BlockTx, seed [32]byte) map[wire.TransactionID]*place {
	payers := make(map[wire.Address]*payer)
	byID := make(map[wire.TransactionID]*listedTx, len(txs))
	for i := range txs {
		tx := &txs[i].Tx
		principal := tx.Header.Principal
		if payers[principal] == nil {
			payers[principal] = &payer{nonces: make(map[uint64]*listedNonce)}
		}
		byID[tx.ID] = payers[principal].add(tx)
	}
	for i := range proposals {
		countListing(&proposals[i], byID)
	}
	places := make(map[wire.TransactionID]*place, len(txs))
	for _, p := range payers {
		p.addPlaces(places, seed)
	}
	return places
}

func (p *payer) add(tx *Tx) *listedTx {
	nonce := p.nonces[tx.Header.Nonce]
	if nonce == nil {
		nonce = &listedNonce{payer: p}
		p.nonces[tx.Header.Nonce] = nonce
	}
	listed := &listedTx{Tx: tx, nonce: nonce}
	nonce.rivals = append(nonce.rivals, listed)
	return listed
}

// countListing adds the weight of a proposal to all that it lists.
func countListing(proposal *Proposal, byID map[wire.TransactionID]*listedTx) {
	highest := make(map[*payer]*listedTx)
	for _, id := range proposal.Txs {
		tx := byID[id]
		tx.listed += proposal.Weight
		nonce := tx.nonce
		if nonce.countedFor != proposal {
			nonce.countedFor = proposal
			nonce.listed += proposal.Weight
		}
		if other := highest[nonce.payer]; other == nil || other.Header.Nonce < tx.Header.Nonce {
			highest[nonce.payer] = tx
		}
	}
	for _, tx := range highest {
		tx.nonce.highest += proposal.Weight
	}
}

// addPlaces selects the payer's transactions. It leaves out a nonce that more weight has skipped than listed. Such a
// nonce would take the place of the transactions that the others have proposed, or spend their coins.
func (p *payer) addPlaces(places map[wire.TransactionID]*place, seed [32]byte) {
	var reaching uint64 // the weight of the proposals that list the current nonce or a higher one
	for _, nonce := range p.nonces {
		reaching += nonce.highest
	}
	var gas uint64
	for _, number := range slices.Sorted(maps.Keys(p.nonces)) {
		nonce := p.nonces[number]
		skipped := reaching - nonce.listed
		reaching -= nonce.highest
		if skipped > nonce.listed {
			continue
		}
		best := nonce.best(seed)
		p.waiting = append(p.waiting, best)
		gas = max(gas, best.Header.MaxGas)
		ofNonce := &place{payer: p, gas: gas}
		for _, rival := range nonce.rivals {
			places[rival.ID] = ofNonce
		}
	}
}

// best returns the rival that most weight has listed.
func (n *listedNonce) best(seed [32]byte) *Tx {
	best := n.rivals[0]
	for _, rival := range n.rivals[1:] {
		winsTie := rival.listed == best.listed && Better(rival.Tx, best.Tx, seed[:])
		if rival.listed > best.listed || winsTie {
			best = rival
		}
	}
	return best.Tx
}
