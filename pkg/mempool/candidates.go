package mempool

// Candidates returns the transactions that may be proposed, for each account that has some, in order of nonce. Accounts
// are in ascending order of address.
//
// Unlike in spec 07 §13.5, they always begin with the account's lowest nonce, because an earlier proposal of that nonce
// may never be executed. A missing nonce may still be on its way, so the transaction after a gap is a candidate only if
// it was received before gapDeadline, in nanoseconds since 1970.
func (p *Pool) Candidates(gapDeadline int64) [][]*Tx {
	var out [][]*Tx
	for _, address := range p.sorted() {
		if txs := p.accounts[address].candidates(gapDeadline); len(txs) > 0 {
			out = append(out, txs)
		}
	}
	return out
}

func (a *account) candidates(gapDeadline int64) []*Tx {
	txs := make([]*Tx, 0, len(a.list))
	next := a.nonce
	for _, c := range a.completePrefix() {
		followsGap := c.tx.Header.Nonce > next
		if followsGap && c.tx.Received >= gapDeadline {
			break
		}
		txs = append(txs, c.tx)
		next = c.tx.Header.Nonce + 1
	}
	return txs
}

// completePrefix returns the list up to the first affordable nonce that only the queue has. Such a transaction has
// arrived while the list was full. The reload after the next block adds it to the list.
func (a *account) completePrefix() []candidate {
	for _, tx := range a.queue {
		i, listed := a.find(tx.Header.Nonce)
		if !listed && tx.Spending() <= a.before(i) {
			return a.list[:i]
		}
	}
	return a.list
}
