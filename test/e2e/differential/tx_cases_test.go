package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

func txCases() []testCase {
	return slices.Concat(
		table("tx/gossip", transactions, func(c *trial, change func(*tx)) {
			x := c.tx(1, 1)
			change(x)
			x.gossip()
		}),
		table("tx/proposed", transactions, func(c *trial, change func(*tx)) {
			x := c.tx(1, 1)
			change(x)
			c.listing(c.next(), x).gossip()
			c.stored("tx", wire.HintTX, wire.Hash32(x.id()))
		}),
		scripts("tx/several", txSequences),
	)
}

func (x *tx) gossip() {
	x.c.gossip(peer.TopicTransaction, x.sign())
	x.c.stored("tx", wire.HintTX, wire.Hash32(x.id()))
}

func multisig(required uint8, keys int) func(*tx) {
	return func(x *tx) {
		list := many(keys, func(int) wire.NodeID { return wire.NodeID(x.c.random()) })
		x.spawn(vm.Multisig, &vm.MultisigArgs{Required: required, Keys: list})
	}
}

func vault(args vm.VaultArgs) func(*tx) {
	return func(x *tx) {
		own := args
		own.Owner = x.vesting.address()
		x.spawn(vm.Vault, &own)
	}
}

func signedBy(keys ...uint8) func(*tx) { return func(x *tx) { x.from, x.signers = x.vesting, keys } }

var transactions = []row[*tx]{
	{"ordinary", func(*tx) {}},
	{"trailing byte", func(x *tx) { x.raw = extended(x.sign()) }},
	{"no signature", func(x *tx) { x.raw = x.body() }},
	{"too long", func(x *tx) { x.raw = append(x.sign(), make([]byte, 1024)...) }},
	{"signed by another key", func(x *tx) { x.from.keys = x.unspawned.keys }},
	{"version 1", func(x *tx) { x.body()[0] = 1 << 2 }},
	{"unknown method", func(x *tx) { x.body()[methodAt] = 5 << 2 }},
	{"nonce in too many bytes", func(x *tx) { x.unsigned = slices.Replace(x.body(), methodAt+1, methodAt+2, 5, 0) }},
	{"used nonce", func(x *tx) { x.Nonce = 0 }},
	{"nonce after a gap", func(x *tx) { x.Nonce = 1000 }},
	{"nonce above int64", func(x *tx) { x.Nonce = 1 << 63 }},
	{"largest nonce", func(x *tx) { x.Nonce = math.MaxUint64 }},
	{"price 0", func(x *tx) { x.GasPrice = 0 }},
	{"fee above the balance", func(x *tx) { x.GasPrice = 1 << 40 }},
	{"fee that wraps to 0", func(x *tx) { x.GasPrice = 1 << 63 }},
	{"fee that wraps to little", func(x *tx) { x.GasPrice = 1<<63 + 1 }},
	{"largest price", func(x *tx) { x.GasPrice = math.MaxUint64 }},
	{"amount 0", func(x *tx) { x.Amount = 0 }},
	{"amount above the balance", func(x *tx) { x.Amount = balance }},
	{"amount that wraps with the fee", func(x *tx) { x.Amount = math.MaxUint64 }},
	{"to itself", func(x *tx) { x.To = x.from.address() }},
	{"to the zero address", func(x *tx) { x.To = wire.Address{} }},
	{"to an address with reserved bytes", func(x *tx) { x.To[0] = 0xff }},
	{"from an account that is not spawned", func(x *tx) { x.from = x.unspawned }},
	{"spawn of itself", func(x *tx) { x.selfSpawn(x.unspawned) }},
	{"spawn of itself again", func(x *tx) { x.spawn(vm.Wallet, x.wallet.args) }},
	{"spawn without coins", func(x *tx) { x.selfSpawn(ownerOf(x.c.name + " again").wallet) }},
	{"spawn of another wallet", func(x *tx) { x.spawn(vm.Wallet, x.unspawned.args) }},
	{"spawn of an unknown template", func(x *tx) { x.spawn(vm.Wallet, x.wallet.args).unsigned[methodAt+24] = 9 }},
	{"spawn for 10 of 10 keys", multisig(10, 10)},
	{"spawn for 0 of 2 keys", multisig(0, 2)},
	{"spawn for 3 of 2 keys", multisig(3, 2)},
	{"spawn of the largest vault", vault(vm.VaultArgs{Total: math.MaxUint64, End: math.MaxUint32})},
	{"spawn of a vault that ends before it starts", vault(vm.VaultArgs{Total: 9, Start: 2, End: 1})},
	{"spawn of a vault that unlocks too much", vault(vm.VaultArgs{Total: 9, Initial: 10, End: 1})},
	{"drain by a wallet", func(x *tx) { x.drain(x.To) }},
	{"drain of a wallet", func(x *tx) { x.from = x.vesting; x.drain(x.wallet.address()) }},
	{"two signers", signedBy(0, 2)},
	{"too few signers", signedBy(0)},
	{"too many signers", signedBy(0, 1, 2)},
	{"signers that descend", signedBy(1, 0)},
	{"one signer twice", signedBy(1, 1)},
	{"unknown signer", signedBy(0, 3)},
}

// pool puts transactions into the mempools, after the proposals of a layer. So none is applied for a whole layer.
func (c *trial) pool(txs ...*tx) {
	c.reach(c.next(), layerTime/2)
	for _, x := range txs {
		c.announce(peer.TopicTransaction, x.sign())
	}
}

func (c *trial) nonces(n int) []*tx { return many(n, func(i int) *tx { return c.tx(uint64(i+1), 1) }) }

func (x *tx) ofMostCoins() *tx {
	x.Amount = balance * 2 / 3
	return x
}

var txSequences = []testCase{
	{"a better price for a nonce", func(c *trial) { c.pool(c.tx(1, 2)); c.tx(1, 3).gossip() }},
	{"a worse price for a nonce", func(c *trial) { c.pool(c.tx(1, 2)); c.tx(1, 1).gossip() }},
	{"coins that a lower nonce spends", func(c *trial) {
		c.pool(c.tx(1, 1).ofMostCoins())
		c.tx(2, 1).ofMostCoins().gossip()
	}},
	{"coins that a higher nonce spends", func(c *trial) {
		c.pool(c.tx(2, 1).ofMostCoins())
		c.tx(1, 1).ofMostCoins().gossip()
	}},
	{"nonce 101", func(c *trial) { c.pool(c.nonces(100)...); c.tx(101, 1).gossip() }},
	{"proposal with 101 nonces", func(c *trial) { c.listing(c.next(), c.nonces(101)...).gossip() }},
	{"proposal with 101 prices for a nonce", func(c *trial) {
		c.listing(c.next(), many(101, func(i int) *tx { return c.tx(1, uint64(i+1)) })...).gossip()
	}},
	{"proposal with a spawn and its spend", func(c *trial) {
		spend := c.tx(1, 1)
		spend.from = spend.unspawned
		c.listing(c.next(), c.tx(0, 1).selfSpawn(spend.from), spend).gossip()
	}},
	{"proposal with one that was replaced", func(c *trial) {
		c.pool(c.tx(1, 1), c.tx(1, 2))
		c.listing(c.now()+3, c.tx(1, 1)).gossip()
	}},
	{"another transaction than the requested one", func(c *trial) {
		b := c.listing(c.next(), c.tx(1, 1))
		c.store.put(wire.Hash32(b.TxIDs[0]), c.tx(2, 1).sign())
		b.gossip()
	}},
}
