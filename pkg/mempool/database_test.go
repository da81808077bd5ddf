package mempool

import (
	"cmp"
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// passGaps is a deadline for Candidates at which no transaction waits for a missing nonce.
const passGaps = math.MaxInt64

// database simulates the tables that a pool needs: transactions with their results,
// and account states.
type database struct {
	accounts map[wire.Address]wire.Account
	rows     map[wire.TransactionID]*row
	last     wire.LayerID
}

type row struct {
	tx     Tx
	stored Stored
	layer  wire.LayerID // of the result
}

func newDatabase() *database {
	return &database{accounts: map[wire.Address]wire.Account{}, rows: map[wire.TransactionID]*row{}, last: 7}
}

func (d *database) Account(a wire.Address) (wire.Account, error) {
	account := d.accounts[a]
	account.Address = a
	return account, nil
}

// store is idempotent; the first time of reception is kept.
func (d *database) store(tx Tx, as Stored) {
	if r := d.rows[tx.ID]; r == nil {
		d.rows[tx.ID] = &row{tx: tx, stored: as}
	} else if r.stored == Raw {
		received := r.tx.Received
		r.tx, r.stored = tx, as
		r.tx.Received = received
	}
}

// snapshot returns an account with its transactions without result from a nonce on.
func (d *database) snapshot(a wire.Address, from uint64) Snapshot {
	account := d.accounts[a]
	out := Snapshot{Address: a, Nonce: account.NextNonce, Balance: account.Balance}
	for _, r := range d.rows {
		if r.stored != WithHeader || r.tx.Header.Principal != a || r.tx.Header.Nonce < from {
			continue
		}
		out.Pending = append(out.Pending, r.tx)
	}
	slices.SortFunc(out.Pending, func(a, b Tx) int {
		return cmp.Or(cmp.Compare(a.Header.Nonce, b.Header.Nonce), cmp.Compare(a.Received, b.Received),
			wire.Compare(a.ID, b.ID))
	})
	return out
}

// unexecuted returns the snapshots for Rebuild.
func (d *database) unexecuted() (out []Snapshot) {
	from := map[wire.Address]uint64{}
	for _, r := range d.rows {
		a := r.tx.Header.Principal
		if _, seen := from[a]; !seen {
			from[a] = 0
		}
		if r.stored == Applied {
			from[a] = max(from[a], r.tx.Header.Nonce+1)
		}
	}
	for a, nonce := range from {
		if s := d.snapshot(a, nonce); len(s.Pending) > 0 {
			out = append(out, s)
		}
	}
	return out
}

func (d *database) revert(to wire.LayerID) {
	for _, r := range d.rows {
		if r.stored == Applied && r.layer > to {
			r.stored, r.layer = WithHeader, 0
		}
	}
}

// stored returns the state for Message and Settled.
func (d *database) stored(id wire.TransactionID) Stored {
	if r := d.rows[id]; r != nil {
		return r.stored
	}
	return Absent
}
