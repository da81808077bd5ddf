package differential_test

import (
	"crypto/ed25519"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// balance is what each account holds at genesis.
const balance = 1_000_000_000_000

type account struct {
	template vm.Template
	args     codec.Serializer
	keys     []ed25519.PrivateKey
}

func (a account) address() wire.Address { return vm.Principal(a.template, a.args) }

// owner has the accounts of one case. The history spawns the wallet, and the vesting account for two of three keys.
type owner struct{ wallet, unspawned, vesting account }

func ownerOf(name string) owner {
	keys := many(3, func(i int) ed25519.PrivateKey {
		seed := wire.Sum([]byte(name), []byte{byte(i)})
		return ed25519.NewKeyFromSeed(seed[:])
	})
	public := many(3, func(i int) wire.NodeID { return wire.NodeID(keys[i][32:]) })
	return owner{
		account{vm.Wallet, &vm.WalletArgs{PublicKey: public[0]}, keys[:1]},
		account{vm.Wallet, &vm.WalletArgs{PublicKey: public[1]}, keys[1:2]},
		account{vm.Vesting, &vm.MultisigArgs{Required: 2, Keys: public}, keys},
	}
}

// owners returns the account owners of all cases that need accounts.
func owners() []owner {
	cases := slices.Concat(txCases(), txStories())
	return many(len(cases), func(i int) owner { return ownerOf(cases[i].name) })
}

func (c *trial) spawnAccounts() (ids []wire.TransactionID) {
	for _, o := range owners() {
		ids = append(ids, c.spawn(o)...)
	}
	return ids
}

func (c *trial) spawn(o owner) []wire.TransactionID {
	return []wire.TransactionID{c.txOf(o).selfSpawn(o.wallet).id(), c.txOf(o).selfSpawn(o.vesting).id()}
}

// tx is a transaction in the making. By default the wallet spends one smidge.
type tx struct {
	vm.Payload
	vm.SpendArgs
	owner
	c    *trial
	from account
	// signers are the keys that sign for a vesting account.
	signers       []uint8
	unsigned, raw []byte
}

func (c *trial) tx(nonce, price uint64) *tx {
	x := c.txOf(ownerOf(c.name))
	x.Nonce, x.GasPrice = nonce, price
	return x
}

func (c *trial) txOf(o owner) *tx {
	x := &tx{owner: o, c: c, from: o.wallet, signers: []uint8{0, 1}}
	x.Nonce, x.GasPrice, x.To, x.Amount = 1, 1, o.unspawned.address(), 1
	return x
}

func (x *tx) selfSpawn(a account) *tx {
	x.from, x.Nonce = a, 0
	return x.spawn(a.template, a.args)
}

func (x *tx) spawn(t vm.Template, args codec.Serializer) *tx {
	x.unsigned = vm.Spawn(x.from.address(), t, args, x.Payload)
	return x
}

// methodAt is the position of the method, after the version and the principal.
const methodAt = 1 + len(wire.Address{})

// drain calls the method that takes coins from a vault.
func (x *tx) drain(vault wire.Address) {
	x.body()[methodAt] = vm.MethodDrain << 2
	x.unsigned = slices.Insert(x.unsigned, len(x.unsigned)-len(codec.MustEncode(&x.SpendArgs)), vault[:]...)
}

func (x *tx) body() []byte {
	if x.unsigned == nil {
		x.unsigned = vm.Spend(x.from.address(), x.SpendArgs, x.Payload)
	}
	return x.unsigned
}

func (x *tx) sign() []byte {
	if x.raw != nil {
		return x.raw
	}
	prefix := x.c.params.Genesis.ID()
	message := slices.Concat(prefix[:], x.body())
	x.raw = x.body()
	if x.from.template == vm.Wallet {
		x.raw = slices.Concat(x.raw, ed25519.Sign(x.from.keys[0], message))
		return x.raw
	}
	for _, i := range x.signers {
		x.raw = slices.Concat(x.raw, []byte{i << 2}, ed25519.Sign(x.from.keys[int(i)%len(x.from.keys)], message))
	}
	return x.raw
}

// id completes and serves the transaction.
func (x *tx) id() wire.TransactionID {
	id := wire.NewRawTx(x.sign()).ID
	x.c.store.put(wire.Hash32(id), x.raw)
	return id
}

// listing returns the proposal of a new identity, with some transactions.
func (c *trial) listing(l wire.LayerID, txs ...*tx) *ballot {
	b := c.newcomer(l)
	b.TxIDs = many(len(txs), func(i int) wire.TransactionID { return txs[i].id() })
	return b
}
