package simulation

import (
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ledger has the accounts and the applied layers of a node.
type ledger struct {
	accounts map[wire.Address][]wire.Account // versions, oldest first
	applied  map[wire.LayerID]applied
	results  map[wire.TransactionID]wire.LayerID
	last     wire.LayerID
}

// applied is a layer in the state.
type applied struct {
	block wire.BlockID
	root  wire.Hash32
}

func newLedger(w *network) ledger {
	l := ledger{
		accounts: make(map[wire.Address][]wire.Account), last: w.genesis,
		applied: map[wire.LayerID]applied{w.genesis: {}}, results: make(map[wire.TransactionID]wire.LayerID),
	}
	for _, wallet := range w.wallets {
		l.accounts[wallet.account.Address] = []wire.Account{wallet.account}
	}
	return l
}

func (l *ledger) write(e *vm.Effects, block wire.BlockID) {
	for _, a := range e.Accounts {
		l.accounts[a.Address] = append(l.accounts[a.Address], a)
	}
	for i := range e.Executed {
		l.results[e.Executed[i].ID] = e.Layer
	}
	l.applied[e.Layer], l.last = applied{block, e.StateRoot}, e.Layer
}

func (l *ledger) revert(to wire.LayerID) {
	for address, versions := range l.accounts {
		kept := len(versions)
		for kept > 0 && versions[kept-1].Layer > to {
			kept--
		}
		l.accounts[address] = versions[:kept]
		if kept == 0 {
			delete(l.accounts, address)
		}
	}
	for id, layer := range l.results {
		if layer > to {
			delete(l.results, id)
		}
	}
	for layer := to + 1; layer <= l.last; layer++ {
		delete(l.applied, layer)
	}
	l.last = min(l.last, to)
}

// statements reads what a block refers to (executor.Reader).
type statements struct{ *node }

// Account implements vm.AccountReader.
func (s statements) Account(a wire.Address) (wire.Account, error) {
	if versions := s.state.ledger.accounts[a]; len(versions) > 0 {
		return versions[len(versions)-1], nil
	}
	return wire.Account{Address: a}, nil
}

// Transactions implements executor.Reader.
func (s statements) Transactions(ids []wire.TransactionID) ([]executor.StoredTx, error) {
	out := make([]executor.StoredTx, len(ids))
	for i, id := range ids {
		if tx := s.state.txs[id]; tx != nil {
			_, done := s.state.ledger.results[id]
			out[i] = executor.StoredTx{Raw: tx.Raw, Verified: true, Applied: done}
		}
	}
	return out, nil
}

// Beneficiaries implements executor.Reader.
func (s statements) Beneficiaries(epoch wire.EpochID, ids []wire.ATXID) ([]executor.Beneficiary, error) {
	out := make([]executor.Beneficiary, len(ids))
	for i, id := range ids {
		if a := s.activations.stored[id]; a != nil && a.publish+1 == epoch {
			out[i] = executor.Beneficiary{Known: true, Smesher: a.owner.id, Coinbase: a.owner.coinbase}
		}
	}
	return out, nil
}
