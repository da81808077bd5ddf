package mempool

import (
	"fmt"
	"slices"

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
	// order of nonce and then of reception. Their Layer and Block come from the next
	// inclusion after the last applied layer.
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
	a := p.accounts[s.Address]
	if a == nil {
		a = &account{}
		p.accounts[s.Address] = a
	}
	for _, c := range a.list {
		delete(p.index, c.tx.ID)
	}
	a.nonce = s.Nonce
	a.balance = s.Balance
	a.fill(s.Pending, nil)
	for _, c := range a.list {
		p.index[c.tx.ID] = c.tx
	}
	p.drop(s.Address)
}

// Inclusion is the next layer that includes a transaction: in a block if there is one,
// else in a proposal. Layer 0 means none.
type Inclusion struct {
	ID    wire.TransactionID
	Layer wire.LayerID
	Block wire.BlockID
}

// PackedIn returns the transactions in the pool that the layers from first to last include, in ascending
// order. If these layers are empty, the caller must pass their next inclusions to Unpack
// (spec 07 §13.6).
func (p *Pool) PackedIn(first, last wire.LayerID) []wire.TransactionID {
	var out []wire.TransactionID
	for id, tx := range p.index {
		if first <= tx.Layer && tx.Layer <= last {
			out = append(out, id)
		}
	}
	slices.SortFunc(out, wire.Compare[wire.TransactionID])
	return out
}

// Unpack moves transactions to their next inclusion.
func (p *Pool) Unpack(next []Inclusion) {
	for _, n := range next {
		if tx := p.index[n.ID]; tx != nil {
			tx.Layer = n.Layer
			tx.Block = n.Block
		}
	}
}
