package vm_test

import (
	"maps"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// model applies intents by spec 07 §4–§7 in a simple way, with a copy of the state for
// each transaction.
type model struct {
	accounts map[wire.Address]wire.Account
	order    []wire.Address // of first updates
	fees     uint64
	gas      uint64
	executed []wire.TransactionResult
	refused  []bool // whether there is a header, for each ineffective one
}

func (m *model) account(a wire.Address) wire.Account {
	account := m.accounts[a]
	account.Address = a
	return account
}

func (m *model) templateOf(a wire.Address) vm.Template {
	if t := m.accounts[a].TemplateAddress; t != nil {
		return vm.Template(t[23])
	}
	return 0
}

func (m *model) update(addresses ...wire.Address) {
	for _, a := range addresses {
		if !slices.Contains(m.order, a) {
			m.order = append(m.order, a)
		}
	}
}

// signers returns k and n of spec 07 §5.2.
func signers(a actor) (required, keys uint64) {
	if args, ok := a.args.(*vm.MultisigArgs); ok {
		return uint64(args.Required), uint64(len(args.Keys))
	}
	return 1, 1
}

// prices returns the values of the table in spec 07 §5.2.
func prices(a actor, method uint8) (base, load, exec uint64) {
	required, keys := signers(a)
	switch {
	case a.template == vm.Vault:
		return 0, 0, 0
	case a.template == vm.Wallet && method == vm.MethodSpawn:
		return 53000, 4138, 45000
	case a.template == vm.Wallet:
		return 23000, 4138, 7032
	}
	load = 2500 + 182*(4*keys+5)
	switch method {
	case vm.MethodSpawn:
		return 50000 + 3000*required, load, 5000 * (4*keys + 5)
	case vm.MethodSpend:
		return 20000 + 3000*required, load, 7032
	}
	return 20000 + 3000*required, load, 9759
}

// gasOf implements spec 07 §5.3.
func gasOf(i *intent, size int) (intrinsic, most uint64) {
	base, load, exec := prices(i.from, i.method)
	intrinsic = base + 128*uint64((size+7)/8)
	if i.method == vm.MethodSpawn {
		_, _, exec = prices(i.other, vm.MethodSpawn)
		if i.other.address == i.from.address {
			load = 0
		}
	}
	return intrinsic, intrinsic + load + exec
}

// effective implements spec 07 §7.1 up to the fee.
func (m *model) effective(i *intent, intrinsic, gas uint64) bool {
	principal, template := m.account(i.from.address), m.templateOf(i.from.address)
	selfSpawn := i.method == vm.MethodSpawn && i.other.address == i.from.address
	switch {
	case i.from.template == vm.Vault, // reads no nonce and no price
		template == 0 && !selfSpawn,
		i.method == vm.MethodDrain && template != vm.Vesting,
		i.payload.GasPrice == 0,
		principal.Balance < intrinsic,
		m.gas < gas,
		i.forged:
		m.refused = append(m.refused, false)
		return false
	case principal.NextNonce > i.payload.Nonce:
		m.refused = append(m.refused, true)
		return false
	}
	return true
}

// apply implements spec 07 §7.1.
func (m *model) apply(i *intent, size int) {
	intrinsic, gas := gasOf(i, size)
	if !m.effective(i, intrinsic, gas) {
		return
	}
	principal := m.account(i.from.address)
	result := wire.TransactionResult{
		Layer: worldLayer, Gas: gas, Fee: gas * i.payload.GasPrice, Addresses: []wire.Address{principal.Address},
	}
	if result.Fee > principal.Balance {
		result.Fee, result.Message = principal.Balance, "out of gas"
	}
	m.gas, m.fees = m.gas-gas, m.fees+result.Fee
	principal.Balance -= result.Fee
	principal.NextNonce = i.payload.Nonce + 1
	m.accounts[principal.Address] = principal
	if result.Message == "" {
		before := maps.Clone(m.accounts)
		touched, failure := m.run(i)
		if failure != "" {
			m.accounts, touched = before, nil
		}
		result.Message = failure
		for _, a := range touched {
			if !slices.Contains(result.Addresses, a) {
				result.Addresses = append(result.Addresses, a)
			}
		}
	}
	if result.Message != "" {
		result.Status = wire.TxFailure
	}
	m.update(result.Addresses...)
	m.executed = append(m.executed, result)
}

func (m *model) run(i *intent) (touched []wire.Address, failure string) {
	switch i.method {
	case vm.MethodSpawn:
		target := m.account(i.other.address)
		if target.TemplateAddress != nil {
			return nil, "account already spawned"
		}
		target.TemplateAddress, target.State = new(i.other.template.Address()), codec.MustEncode(i.other.args)
		m.accounts[target.Address] = target
		return []wire.Address{target.Address}, ""
	case vm.MethodSpend:
		return m.transfer(i.from.address, i.to.address, i.amount)
	}
	return m.drain(i)
}

// transfer implements spec 07 §6.3, with the amount as the limit.
func (m *model) transfer(from, to wire.Address, amount uint64) (touched []wire.Address, failure string) {
	source := m.account(from)
	if amount > source.Balance {
		return nil, "no balance"
	}
	if from == to {
		return nil, ""
	}
	source.Balance -= amount
	m.accounts[from] = source
	target := m.account(to)
	target.Balance += amount
	m.accounts[to] = target
	return []wire.Address{to}, ""
}

// drain implements spec 07 §6.4 and §4.4.
func (m *model) drain(i *intent) (touched []wire.Address, failure string) {
	vault := m.account(i.other.address)
	if vault.TemplateAddress == nil {
		return nil, "account is not spawned"
	}
	args, ok := i.other.args.(*vm.VaultArgs)
	if !ok {
		return nil, "relay template mismatch"
	}
	vested := new(big.Int).SetUint64(args.Total)
	vested.Mul(vested, big.NewInt(worldLayer-int64(args.Start)))
	vested.Div(vested, big.NewInt(int64(args.End)-int64(args.Start)))
	locked := args.Total - vested.Uint64()
	switch {
	case args.Owner != i.from.address:
		return nil, "vault: not an owner"
	case vault.Balance < locked:
		return nil, "vault: account is misconfigured"
	case i.amount > vault.Balance-locked:
		return nil, "vault: amount not available"
	}
	touched, failure = m.transfer(vault.Address, i.to.address, i.amount)
	return append(touched, vault.Address), failure
}

// reward implements spec 07 §7.2.
func (m *model) reward(shares []rewards.Share) {
	subsidy := rewards.NewSchedule().Subsidy(worldLayer - 7)
	for n, amount := range ratShares(subsidy+m.fees, shares) {
		coinbase := m.account(shares[n].Coinbase)
		coinbase.Balance += amount
		m.accounts[coinbase.Address] = coinbase
		m.update(coinbase.Address)
	}
}

func ratShares(total uint64, shares []rewards.Share) (out []uint64) {
	sum := new(big.Rat)
	for _, s := range shares {
		sum.Add(sum, big.NewRat(int64(s.Num), int64(s.Denom)))
	}
	for _, s := range shares {
		f := new(big.Rat).Quo(big.NewRat(int64(s.Num), int64(s.Denom)), sum)
		n := new(big.Int).Mul(new(big.Int).SetUint64(total), f.Num())
		out = append(out, n.Quo(n, f.Denom()).Uint64())
	}
	return out
}

// For arbitrary transactions, machine and model have the same results.
func TestApply_MatchesModel(t *testing.T) {
	w := newWorld()
	rapid.Check(t, func(t *rapid.T) {
		state := w.state(t)
		m := &model{accounts: map[wire.Address]wire.Account{}, gas: 1_500_000}
		for _, a := range state.all() {
			m.accounts[a.Address] = a
		}
		in := vm.Input{Layer: worldLayer}
		for range rapid.IntRange(1, 12).Draw(t, "n") {
			i := w.intent(t)
			tx := w.make(&i)
			in.Txs = append(in.Txs, tx)
			m.apply(&i, len(tx.Raw))
		}
		if rapid.Bool().Draw(t, "rewarded") {
			in.Rewards = []rewards.Share{
				{Coinbase: w.randomActor(t).address, Num: 1, Denom: 3},
				{Coinbase: w.randomActor(t).address, Num: 3, Denom: 7},
			}
			m.reward(in.Rewards)
		}
		got, err := w.machine.Apply(in, state)
		require.NoError(t, err)

		results := []wire.TransactionResult{}
		for _, e := range got.Executed {
			if kind, _, detailed := strings.Cut(e.Result.Message, ": sm1"); detailed {
				e.Result.Message = kind
			}
			results = append(results, e.Result)
		}
		require.Equal(t, append([]wire.TransactionResult{}, m.executed...), results)
		refused := []bool{}
		for _, r := range got.Ineffective {
			refused = append(refused, r.Header != nil)
		}
		require.Equal(t, append([]bool{}, m.refused...), refused)
		accounts := []wire.Account{}
		for _, a := range m.order {
			account := m.account(a)
			account.Layer = worldLayer
			accounts = append(accounts, account)
		}
		require.Equal(t, accounts, got.Accounts)
	})
}
