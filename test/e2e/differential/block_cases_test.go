package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// blockCases gives each case the next layer. The state stops at the first layer without a block, so the executed
// blocks come first, and each needs those before it.
func blockCases() (cases []testCase) {
	add := func(prefix string, rows []row[*certified], executed bool) {
		for _, r := range rows {
			l := wire.LayerID(genesis + 1 + len(cases))
			cases = append(cases, testCase{prefix + "/" + r.name, func(c *trial) {
				b := c.block(l, c.member(2))
				r.run(b)
				b.offer()
				if executed {
					c.root(l)
				}
			}})
		}
	}
	add("block/executed", executedBlocks, true)
	add("certificate/fetched", certificates, false)
	add("block/fetched", fetchedBlocks, false)
	return cases
}

// spare returns a transaction of the accounts of a case that does not run in this network.
func (b *certified) spare(name string) *tx { return b.c.txOf(ownerOf("tx/" + name)) }

// withAll adds each unusual transaction.
func (b *certified) withAll(accounts string) {
	for _, r := range transactions {
		x := b.spare(accounts + "/" + r.name)
		r.run(x)
		b.TxIDs = append(b.TxIDs, x.id())
	}
}

var executedBlocks = []row[*certified]{
	{"ordinary", func(*certified) {}},
	{"unusual transactions after their spawns", func(b *certified) {
		b.TxIDs = b.c.spawnAccounts()
		b.withAll("gossip")
	}},
	{"applied transactions", func(b *certified) { b.TxIDs = b.c.spawn(owners()[0]) }},
	{"largest weights", func(b *certified) {
		b.reward(b.c.foreignATX(1), math.MaxUint64, 1)
		b.reward(b.c.foreignATX(1), 1, math.MaxUint64)
	}},
	{"unusual transactions of spawned accounts", func(b *certified) { b.withAll("proposed") }},
	{"weight that is not reduced", func(b *certified) { b.reward(b.c.foreignATX(1), 6, 4) }},
	{"reward for an ATX without weight", func(b *certified) { b.reward(b.c.weightless(2), 1, 1) }},
	{"two rewards for a coinbase", func(b *certified) {
		for range 2 {
			a := b.c.atx(b.c.smesher(), 1)
			a.Coinbase, a.store = wire.Address{0xff}, b.c.shared
			b.reward(a.id(), 1, 3)
		}
	}},
	{"nonces that descend", func(b *certified) {
		first, second := b.spare("several/nonce 101"), b.spare("several/nonce 101")
		first.Nonce = 2
		b.TxIDs = []wire.TransactionID{first.id(), second.id()}
	}},
	{"transaction of a megabyte", func(b *certified) {
		b.TxIDs = append(b.TxIDs, (&tx{c: b.c, raw: make([]byte, 1<<20)}).id())
	}},
	{"reward for a malicious identity", func(b *certified) { b.reward(b.c.fork(b.c.smesher(), 1, 1).last(), 1, 1) }},
	{"largest height", func(b *certified) { b.TickHeight = math.MaxUint64 }},
}

var certificates = []row[*certified]{
	{"no messages", func(b *certified) { b.messages = []*certifyMessage{} }},
	{"empty layer", func(b *certified) { b.vote(); b.id = wire.BlockID{} }},
	{"two signers", func(b *certified) { b.by(b.c.minor); b.byMajority() }},
	{"too few seats", func(b *certified) { b.by(b.c.minor) }},
	{"wrong signature", func(b *certified) { b.byMajority().sign().Signature[0]++ }},
	{"wrong proof", func(b *certified) { b.byMajority().seat().Proof[40]++ }},
	{"one seat too many", func(b *certified) { b.byMajority().seat().EligibilityCnt++ }},
	{"a further message of a stranger", func(b *certified) { b.by(b.c.smesher()); b.byMajority() }},
	{"a further forged message", func(b *certified) { b.by(b.c.minor).sign().Signature[0]++; b.byMajority() }},
	{"a forged copy before the message", func(b *certified) { b.byMajority().sign().Signature[0]++; b.byMajority() }},
	{"messages for another block", func(b *certified) { b.byMajority().BlockID[0]++ }},
	{"messages for another layer", func(b *certified) { b.byMajority().LayerID-- }},
	{"a minority that is repeated", func(b *certified) { b.by(b.c.minor); b.messages = slices.Repeat(b.messages, 20) }},
	{"a majority that is repeated", func(b *certified) { b.byMajority(); b.byMajority() }},
}

// thenProposed adds a transaction, which a proposal lists afterwards.
func (b *certified) thenProposed(x *tx) {
	b.TxIDs, b.then = append(b.TxIDs, x.id()), func() { b.c.listing(b.c.next(), x).gossip() }
}

var fetchedBlocks = []row[*certified]{
	{"malformed transaction that is then proposed", func(b *certified) { b.thenProposed(&tx{c: b.c, raw: []byte{9}}) }},
	{"free transaction that is then proposed", func(b *certified) {
		x := b.c.tx(0, 0)
		b.thenProposed(x.selfSpawn(x.wallet))
	}},
	{"numerator 0 for an ATX without weight", func(b *certified) { b.reward(b.c.weightless(2), 0, 1) }},
	{"reward for an ATX of another epoch", func(b *certified) { b.reward(b.c.foreignATX(2), 1, 1) }},
	{"earlier layer", func(b *certified) { b.LayerIndex-- }},
	{"layer of the next epoch", func(b *certified) { b.LayerIndex += perEpoch }},
	{"layer of genesis", func(b *certified) { b.LayerIndex = genesis }},
	{"missing", func(b *certified) { b.vote(); b.id[0]++ }},
	{"trailing byte", func(b *certified) { b.mangle = extended }},
	{"another block than the requested one", func(b *certified) {
		b.mangle = func(raw []byte) []byte { raw[9]++; return raw }
	}},
	{"no rewards", func(b *certified) { b.Rewards = nil }},
	{"numerator 0", func(b *certified) { b.Rewards[0].Weight.Num = 0 }},
	{"denominator 0", func(b *certified) { b.Rewards[0].Weight.Denom = 0 }},
	{"two rewards for an ATX", func(b *certified) { b.Rewards = slices.Repeat(b.Rewards, 2) }},
	{"reward for a missing ATX", func(b *certified) { b.reward(b.c.missingATX(), 1, 1) }},
	{"reward for the golden ATX", func(b *certified) { b.reward(b.c.golden(), 1, 1) }},
	{"missing transaction", func(b *certified) { b.TxIDs = append(b.TxIDs, wire.TransactionID(b.c.random())) }},
	{"one transaction twice", func(b *certified) { b.TxIDs = slices.Repeat(b.c.spawn(owners()[0]), 2) }},
	{"largest layer", func(b *certified) { b.LayerIndex = math.MaxUint32 }},
}
