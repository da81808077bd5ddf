package history

import (
	"cmp"
	"context"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ledger executes the blocks of the past in their order. It implements executor.Reader.
type ledger struct {
	history  *History
	executor *executor.Executor
	accounts map[wire.Address]wire.Account
	// paid has the recipients of the current layer's rewards.
	paid map[wire.ATXID]executor.Beneficiary
}

func (h *History) newLedger() *ledger {
	machine := vm.New(vm.ParamsOf(&h.params), signing.NewVerifier(h.prefix[:]))
	return &ledger{
		history: h, executor: executor.New(machine, h.params.LayersPerEpoch),
		accounts: make(map[wire.Address]wire.Account), paid: make(map[wire.ATXID]executor.Beneficiary),
	}
}

// summary has the results of the past that are small enough for the memory.
type summary struct {
	// roots has the state roots from the effective genesis on.
	roots []wire.Hash32
	// versions is the number of versions of accounts.
	versions int
	err      error
}

func (h *History) summarize(ctx context.Context) *summary {
	s := &summary{roots: make([]wire.Hash32, len(h.chain))}
	l := h.newLedger()
	for i := 0; i < len(s.roots) && s.err == nil; i++ {
		effects, err := l.execute(h.params.EffectiveGenesis() + wire.LayerID(i))
		s.roots[i] = effects.StateRoot
		s.versions += len(effects.Accounts)
		s.err = cmp.Or(err, ctx.Err())
	}
	return s
}

// execute returns the effects of a layer. The effects of the effective genesis are the first accounts.
func (l *ledger) execute(layer wire.LayerID) (effects vm.Effects, err error) {
	h := l.history
	if layer == h.params.EffectiveGenesis() {
		effects.Accounts, err = h.genesisAccounts()
	} else {
		voters := h.pastVoters(layer)
		clear(l.paid)
		for _, v := range voters {
			l.paid[v.atx] = executor.Beneficiary{Known: true, Smesher: v.key, Coinbase: h.coinbase(v.identity, v.key)}
		}
		effects, err = l.executor.Execute(layer-1, layer, h.block(layer, voters), l)
	}
	for _, a := range effects.Accounts {
		l.accounts[a.Address] = a
	}
	return effects, err
}

func (h *History) genesisAccounts() (accounts []wire.Account, _ error) {
	for _, g := range h.params.Genesis.Accounts {
		a, err := address.Parse(h.params.HRP, g.Address)
		if err != nil {
			return nil, err
		}
		accounts = append(accounts, wire.Account{Address: a, Balance: g.Balance})
	}
	return accounts, nil
}

// Account implements executor.Reader.
func (l *ledger) Account(a wire.Address) (wire.Account, error) {
	account := l.accounts[a]
	account.Address = a
	return account, nil
}

// Transactions implements executor.Reader.
func (l *ledger) Transactions(ids []wire.TransactionID) ([]executor.StoredTx, error) {
	return make([]executor.StoredTx, len(ids)), nil
}

// Beneficiaries implements executor.Reader.
func (l *ledger) Beneficiaries(_ wire.EpochID, ids []wire.ATXID) ([]executor.Beneficiary, error) {
	out := make([]executor.Beneficiary, len(ids))
	for i, id := range ids {
		out[i] = l.paid[id]
	}
	return out, nil
}
