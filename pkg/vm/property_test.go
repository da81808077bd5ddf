package vm_test

import (
	"crypto/ed25519"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// world has a few accounts with random transactions between them.
type world struct {
	machine *vm.Machine
	keys    []ed25519.PrivateKey
	actors  []actor
}

type actor struct {
	template vm.Template
	args     codec.Serializer
	address  wire.Address
}

const worldLayer = 8

func newWorld() *world {
	w := &world{machine: vm.New(vm.Params{
		BlockGasLimit: 1_500_000, FirstEffectiveGenesis: 7, EffectiveGenesis: 7, HRP: "sm",
	},
		signing.NewVerifier(nil))}
	var keys []wire.NodeID
	for i := range byte(3) {
		key := ed25519.NewKeyFromSeed(slices.Repeat([]byte{i}, ed25519.SeedSize))
		w.keys = append(w.keys, key)
		keys = append(keys, wire.NodeID(key.Public().(ed25519.PublicKey)))
	}
	add := func(template vm.Template, args codec.Serializer) wire.Address {
		a := vm.Principal(template, args)
		w.actors = append(w.actors, actor{template: template, args: args, address: a})
		return a
	}
	add(vm.Wallet, &vm.WalletArgs{PublicKey: keys[0]})
	add(vm.Wallet, &vm.WalletArgs{PublicKey: keys[1]})
	add(vm.Multisig, &vm.MultisigArgs{Required: 2, Keys: keys})
	owner := add(vm.Vesting, &vm.MultisigArgs{Required: 1, Keys: keys[:2]})
	add(vm.Vault, &vm.VaultArgs{Owner: owner, Total: 1000, Initial: 250, Start: worldLayer - 3, End: worldLayer + 7})
	return w
}

// state returns accounts with balances close to what the transactions need.
func (w *world) state(t *rapid.T) history {
	state := history{}
	rich := rapid.SampledFrom([]uint64{0, 24_920, 100_432, 300_000, 1_500_000, 2_000_000, 3_000_000})
	vault := rapid.SampledFrom([]uint64{0, 699, 700, 701, 800, 1000, 1500})
	for _, a := range w.actors {
		balance := rich
		if a.template == vm.Vault {
			balance = vault
		}
		account := wire.Account{Address: a.address, Balance: balance.Draw(t, "balance")}
		if rapid.SampledFrom([]bool{true, true, true, false}).Draw(t, "spawned") {
			template := a.template.Address()
			account.TemplateAddress, account.State = &template, codec.MustEncode(a.args)
		}
		state.add(account)
	}
	return state
}

// intent describes a transaction.
type intent struct {
	method          uint8
	from, to, other actor // other is spawned, or drained
	payload         vm.Payload
	amount          uint64
	forged          bool
}

func (w *world) intent(t *rapid.T) intent {
	i := intent{
		method: rapid.SampledFrom([]uint8{vm.MethodSpawn, vm.MethodSpend, vm.MethodSpend, vm.MethodDrain}).Draw(t,
			"method"),
		from: w.randomActor(t), to: w.randomActor(t), other: w.randomActor(t),
		payload: vm.Payload{
			Nonce:    rapid.SampledFrom([]uint64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}).Draw(t, "nonce"),
			GasPrice: rapid.SampledFrom([]uint64{1, 1, 1, 1, 2, 0, 1 << 62, 1<<64 - 1}).Draw(t, "price"),
		},
		amount: rapid.SampledFrom([]uint64{0, 1, 100, 900, 1_000_000, 1<<64 - 1}).Draw(t, "amount"),
		forged: rapid.SampledFrom([]bool{false, false, false, false, false, false, true}).Draw(t, "forged"),
	}
	if i.method == vm.MethodDrain && rapid.Bool().Draw(t, "own vault") {
		i.from, i.other = w.actors[3], w.actors[4]
	}
	return i
}

func (w *world) tx(t *rapid.T) vm.Tx {
	i := w.intent(t)
	return w.make(&i)
}

func (w *world) make(i *intent) vm.Tx {
	spend := vm.SpendArgs{To: i.to.address, Amount: i.amount}
	var raw []byte
	switch i.method {
	case vm.MethodSpawn:
		raw = vm.Spawn(i.from.address, i.other.template, i.other.args, i.payload)
	case vm.MethodSpend:
		raw = vm.Spend(i.from.address, spend, i.payload)
	case vm.MethodDrain:
		raw = vm.Drain(i.from.address, vm.DrainArgs{Vault: i.other.address, SpendArgs: spend}, i.payload)
	}
	raw = w.sign(i.from, raw)
	if i.forged {
		raw[len(raw)-40] ^= 1
	}
	return vm.Tx{ID: wire.NewRawTx(raw).ID, Raw: raw}
}

func (w *world) randomActor(t *rapid.T) actor { return rapid.SampledFrom(w.actors).Draw(t, "actor") }

func (w *world) sign(a actor, raw []byte) []byte {
	required := 1
	switch args := a.args.(type) {
	case *vm.WalletArgs:
		for _, key := range w.keys {
			if wire.NodeID(key.Public().(ed25519.PublicKey)) == args.PublicKey {
				return append(raw, ed25519.Sign(key, raw)...)
			}
		}
	case *vm.MultisigArgs:
		required = int(args.Required)
	}
	unsigned := raw
	for key := range required {
		raw = vm.AppendKeyedSignature(raw, uint8(key), wire.EdSignature(ed25519.Sign(w.keys[key], unsigned)))
	}
	return raw
}

func total(accounts []wire.Account) (sum uint64) {
	for _, a := range accounts {
		sum += a.Balance
	}
	return sum
}

// For any layer: coins are only created by rewards and only destroyed by fees, every
// changed account is written once and in order, and after reverting the layer, applying
// it again gives the same effects.
func TestApply_Properties(t *testing.T) {
	w := newWorld()
	rapid.Check(t, func(t *rapid.T) {
		state := w.state(t)
		before := state.all()
		in := vm.Input{Layer: worldLayer, Txs: rapid.SliceOfN(rapid.Custom(w.tx), 0, 12).Draw(t, "txs")}
		if rapid.Bool().Draw(t, "rewarded") {
			in.Rewards = []rewards.Share{{Coinbase: w.randomActor(t).address, Num: 1, Denom: 3}, {Num: 2, Denom: 3}}
		}
		effects, err := w.machine.Apply(in, state)
		require.NoError(t, err)
		state.add(effects.Accounts...)
		checkBalance(t, before, state.all(), effects)
		checkExecuted(t, in, effects)
		require.Equal(t, rootOf(effects.Accounts), effects.StateRoot)

		state.revert(worldLayer - 1)
		require.Equal(t, before, state.all())
		again, err := w.machine.Apply(in, state)
		require.NoError(t, err)
		require.Equal(t, effects, again)
	})
}

func checkBalance(t *rapid.T, before, after []wire.Account, effects vm.Effects) {
	created := uint64(0)
	for _, r := range effects.Rewards {
		created += r.TotalReward
	}
	require.LessOrEqual(t, created, effects.Subsidy+effects.Fees)
	require.Equal(t, total(before)-effects.Fees+created, total(after))
}

func checkExecuted(t *rapid.T, in vm.Input, effects vm.Effects) {
	require.Len(t, in.Txs, len(effects.Executed)+len(effects.Ineffective))
	var fees, gas uint64
	touched := []wire.Address{}
	for _, e := range effects.Executed {
		fees, gas = fees+e.Result.Fee, gas+e.Result.Gas
		require.Equal(t, e.Header.MaxGas, e.Result.Gas)
		require.Equal(t, e.Header.Principal, e.Result.Addresses[0])
		if e.Result.Status == wire.TxFailure {
			require.NotEmpty(t, e.Result.Message)
			require.Len(t, e.Result.Addresses, 1)
		}
		touched = append(touched, e.Result.Addresses...)
	}
	for _, r := range effects.Rewards {
		touched = append(touched, r.Coinbase)
	}
	require.Equal(t, effects.Fees, fees)
	require.LessOrEqual(t, gas, uint64(1_500_000))
	want := []wire.Address{}
	for _, a := range touched {
		if !slices.Contains(want, a) {
			want = append(want, a)
		}
	}
	have := []wire.Address{}
	for _, a := range effects.Accounts {
		require.EqualValues(t, worldLayer, a.Layer)
		have = append(have, a.Address)
	}
	require.Equal(t, want, have)
}

// rootOf implements spec 07 §8.
func rootOf(accounts []wire.Account) wire.Hash32 {
	var all []byte
	for i := range accounts {
		all = append(all, codec.MustEncode(&accounts[i])...)
	}
	return wire.Sum(all)
}

// recorder records which accounts were read.
type recorder struct {
	AccountsOf vm.AccountReader
	reads      []wire.Address
}

func (r *recorder) Account(a wire.Address) (wire.Account, error) {
	r.reads = append(r.reads, a)
	return r.AccountsOf.Account(a)
}

// AppendReads must return all accounts that applying a transaction reads.
func TestAppendReads_IsComplete(t *testing.T) {
	w := newWorld()
	rapid.Check(t, func(t *rapid.T) {
		tx := w.tx(t)
		reader := &recorder{AccountsOf: w.state(t)}
		_, err := w.machine.Apply(vm.Input{Layer: worldLayer, Txs: []vm.Tx{tx}}, reader)
		require.NoError(t, err)
		require.Subset(t, vm.AppendReads(nil, tx.Raw), reader.reads)
	})
}

var errDisk = errors.New("disk failure")

type brokenReader struct{}

func (brokenReader) Account(wire.Address) (wire.Account, error) { return wire.Account{}, errDisk }

// A database error must never be treated as an invalid transaction, because the states
// of nodes would diverge.
func TestApply_ReadErrorAborts(t *testing.T) {
	_, in := spends(t, 3, false)
	_, err := benchMachine().Apply(in, brokenReader{})
	require.ErrorIs(t, err, vm.ErrState)
	require.ErrorIs(t, err, errDisk)
	in.Txs = nil
	in.Rewards = []rewards.Share{{Num: 1, Denom: 1}}
	_, err = benchMachine().Apply(in, brokenReader{})
	require.ErrorIs(t, err, vm.ErrState)
}

func TestApply_RejectsLayerBeforeGenesis(t *testing.T) {
	m := vm.New(vm.Params{FirstEffectiveGenesis: 7, EffectiveGenesis: 100}, signing.NewVerifier(nil))
	_, err := m.Apply(vm.Input{Layer: 99}, history{})
	require.ErrorIs(t, err, vm.ErrLayer)
	effects, err := m.Apply(vm.Input{Layer: 100}, history{})
	require.NoError(t, err)
	require.Equal(t, rewards.NewSchedule().Subsidy(93), effects.Subsidy, "a checkpoint does not restart the subsidy")
}
