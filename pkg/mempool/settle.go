package mempool

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Stored is the state of a transaction in the database.
type Stored uint8

// States of a stored transaction (spec 07 §3.2).
const (
	// Absent: never stored.
	Absent Stored = iota
	// Raw: stored without a header, not known to be valid.
	Raw
	// WithHeader: stored after it was verified.
	WithHeader
	// Applied: executed in a layer of the current chain.
	Applied
)

// Settled is a transaction that a layer has executed, or that was ineffective but has a
// header.
type Settled struct {
	ID        wire.TransactionID
	Principal wire.Address
	// Stored is the state before the layer.
	Stored Stored
}

// Snapshot is the state of an account in the database.
type Snapshot struct {
	Address wire.Address
	// Nonce and Balance are of the latest account version.
	Nonce, Balance uint64
	// Pending has the transactions without result whose nonce is at least Nonce, in
	// order of nonce and then of reception.
	Pending []Tx
}

// Settlement has the actions after a settled layer.
type Settlement struct {
	// Headers has the transactions whose header is missing and must be stored.
	Headers []wire.TransactionID
	// Reload has the accounts for Pool.Reload, after results and account versions are
	// stored.
	Reload []wire.Address
}

// Next returns ErrOrder unless layer follows last.
func Next(last, layer wire.LayerID) error {
	if layer != last+1 {
		return fmt.Errorf("%w: %v after %v", ErrOrder, layer, last)
	}
	return nil
}

// Settle updates the pool after a layer with a block was executed (spec 07 §13.6).
// ineffective has only transactions with a header. On an error, ErrOrder or ErrResult,
// nothing changes and the layer must not be stored.
func (p *Pool) Settle(last, layer wire.LayerID, executed, ineffective []Settled) (Settlement, error) {
	if err := Next(last, layer); err != nil {
		return Settlement{}, err
	}
	for _, s := range executed {
		if s.Stored == Absent || s.Stored == Applied {
			return Settlement{}, fmt.Errorf("%w: %v", ErrResult, s.ID)
		}
	}
	var out Settlement
	seen := make(map[wire.Address]bool, len(executed))
	for _, s := range executed {
		p.settleOne(&out, seen, s)
	}
	for _, s := range ineffective {
		if tracked := p.accounts[s.Principal] != nil; tracked {
			p.settleOne(&out, seen, s)
		} else if s.Stored < WithHeader {
			out.Headers = append(out.Headers, s.ID)
		}
	}
	for _, a := range p.sorted() {
		if p.accounts[a].more && !seen[a] {
			out.Reload = append(out.Reload, a)
		}
	}
	return out, nil
}

// settleOne adds the account to Reload once, and the transaction to Headers if it is not in the
// pool.
func (p *Pool) settleOne(out *Settlement, seen map[wire.Address]bool, s Settled) {
	if !p.Has(s.ID) && s.Stored < WithHeader {
		out.Headers = append(out.Headers, s.ID)
	}
	if !seen[s.Principal] {
		seen[s.Principal] = true
		out.Reload = append(out.Reload, s.Principal)
	}
}

// Reload replaces the estimates of accounts by snapshots of the database.
func (p *Pool) Reload(snapshots []Snapshot) {
	for i := range snapshots {
		p.load(&snapshots[i])
	}
}

// Rebuild replaces the whole pool (spec 07 §13.7). snapshots has the accounts with
// transactions without result; Pending starts after the highest nonce with a result.
func (p *Pool) Rebuild(snapshots []Snapshot) {
	*p = *NewPool()
	p.Reload(snapshots)
}

func (p *Pool) load(s *Snapshot) {
	if old := p.accounts[s.Address]; old != nil {
		for _, c := range old.list {
			delete(p.index, c.tx.ID)
		}
		delete(p.accounts, s.Address)
	}
	if len(s.Pending) == 0 {
		return
	}
	a := &account{nonce: s.Nonce, balance: s.Balance}
	a.fill(s.Pending, nil)
	for _, c := range a.list {
		p.index[c.tx.ID] = c.tx
	}
	for i := range s.Pending {
		a.queue = a.queue.with(&s.Pending[i])
	}
	p.accounts[s.Address] = a
}
