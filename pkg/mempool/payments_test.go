package mempool

import (
	"maps"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

// The payers differ in how their transactions reach the node.
const (
	// localPayer asks the node for each nonce.
	localPayer = iota
	// reversedPayer's transactions arrive with the highest nonce first, and are too old to wait for a missing nonce.
	reversedPayer
	// lossyPayer's transactions are recent, and some arrive only layers later.
	lossyPayer
	payers
)

const (
	// recently is the time of reception from which transactions wait for a missing nonce.
	recently     = 1
	startBalance = 1 << 40
	paymentGas   = 10
)

// chain is a node whose payers use each nonce once. So a payment is lost exactly if execution skips a nonce.
type chain struct {
	pool *Pool
	db   *database
	// signed counts the transactions of each payer.
	signed [payers]uint64
	lost   []Tx
	// undecided has the blocks of the layers that are not applied.
	undecided [][]wire.TransactionID
	// history has the accounts before each applied layer.
	history []map[wire.Address]wire.Account
}

func TestPool_ExecutesEachPaymentOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := &chain{pool: NewPool(), db: newDatabase()}
		for payer := range uint32(payers) {
			c.db.accounts[address(payer)] = wire.Account{Balance: startBalance}
		}
		t.Repeat(map[string]func(*rapid.T){
			"submit": c.submit, "gossip in reverse": c.gossipInReverse, "lose gossip": c.loseGossip,
			"republish": c.republish, "propose": c.propose, "decide": c.decide, "revert": c.revert,
			"restart": func(*rapid.T) { c.pool.Rebuild(c.db.unexecuted()) },
			"":        c.checkNextNonces,
		})
		c.republish(t)
		// The first layer may be needed to reload the accounts, and the last for the remainder.
		for range slices.Max(c.signed[:])/MaxNonces + 2 {
			c.apply(t, ids(Select(c.pool.Candidates(recently), math.MaxUint64)))
		}
		for payer, signed := range c.signed {
			require.Equal(t, signed, c.db.accounts[address(uint32(payer))].NextNonce, "payer %d", payer)
		}
		require.Empty(t, c.pool.accounts)
	})
}

// sign returns the next transactions of a payer.
func (c *chain) sign(t *rapid.T, payer uint32) []Tx {
	txs := make([]Tx, rapid.SampledFrom([]int{1, 2, 20, MaxNonces, MaxNonces + 1}).Draw(t, "payments"))
	if c.signed[payer] > 3*MaxNonces {
		txs = txs[:1]
	}
	for i := range txs {
		nonce := c.signed[payer]
		c.signed[payer]++
		txs[i].ID = wire.TransactionID{byte(payer), byte(nonce), byte(nonce >> 8)}
		txs[i].Header = wire.TxHeader{Principal: address(payer), Nonce: nonce, MaxGas: paymentGas, GasPrice: 1}
	}
	return txs
}

func (c *chain) receive(t *rapid.T, tx Tx, source Source) {
	tx.Local = source == Client
	outcome, err := c.pool.Receive(Outcome{Tx: tx, Store: WithHeader, pooled: true}, c.db)
	require.NoError(t, err)
	require.NoError(t, outcome.Err)
	c.db.store(tx, WithHeader)
}

func (c *chain) submit(t *rapid.T) {
	for _, tx := range c.sign(t, localPayer) {
		nonce, balance, err := c.pool.Projection(tx.Header.Principal, c.db)
		require.NoError(t, err)
		require.Equal(t, tx.Header.Nonce, nonce)
		require.Equal(t, startBalance-nonce*paymentGas, balance)
		c.receive(t, tx, Client)
	}
}

func (c *chain) gossipInReverse(t *rapid.T) {
	for _, tx := range slices.Backward(c.sign(t, reversedPayer)) {
		c.receive(t, tx, Gossip)
	}
}

func (c *chain) loseGossip(t *rapid.T) {
	txs := c.sign(t, lossyPayer)
	lost := rapid.IntRange(0, len(txs)-1).Draw(t, "lost")
	for i, tx := range txs {
		tx.Received = recently
		if i == lost {
			c.lost = append(c.lost, tx)
			continue
		}
		c.receive(t, tx, Gossip)
	}
}

func (c *chain) republish(t *rapid.T) {
	for _, tx := range c.lost {
		c.receive(t, tx, Gossip)
	}
	c.lost = nil
}

// propose makes a block of a proposal that the gas or its length may limit.
func (c *chain) propose(t *rapid.T) {
	seed := [32]byte{rapid.Byte().Draw(t, "seed")}
	gas := rapid.SampledFrom([]uint64{paymentGas, 55 * paymentGas, math.MaxUint64}).Draw(t, "gas")
	length := rapid.SampledFrom([]int{3, 100, 700}).Draw(t, "length")
	var txs []BlockTx
	for _, id := range Propose(Select(c.pool.Candidates(recently), gas), length, seed) {
		txs = append(txs, BlockTx{Tx: c.db.rows[id].tx})
	}
	c.undecided = append(c.undecided, BlockTxs(txs, seed, gas))
}

// decide applies the oldest undecided layer: without its block, with a part of it, or with all of it.
func (c *chain) decide(t *rapid.T) {
	if len(c.undecided) == 0 {
		c.propose(t)
	}
	block := c.undecided[0]
	c.undecided = c.undecided[1:]
	switch rapid.SampledFrom([]string{"empty", "partial", "whole"}).Draw(t, "layer") {
	case "empty":
		c.beginLayer()
	case "partial":
		c.apply(t, block[:len(block)/2])
	default:
		c.apply(t, block)
	}
}

func (c *chain) beginLayer() {
	c.history = append(c.history, maps.Clone(c.db.accounts))
	c.db.last++
}

func (c *chain) apply(t *rapid.T, block []wire.TransactionID) {
	c.beginLayer()
	var executed []Settled
	for _, id := range block {
		row := c.db.rows[id]
		if row.stored == Applied {
			continue
		}
		principal := row.tx.Header.Principal
		account := c.db.accounts[principal]
		require.Equal(t, account.NextNonce, row.tx.Header.Nonce, "a payment was overtaken")
		account.NextNonce++
		account.Balance -= row.tx.Spending()
		c.db.accounts[principal] = account
		executed = append(executed, Settled{ID: id, Principal: principal, Stored: row.stored})
		row.stored = Applied
		row.layer = c.db.last
	}
	settlement, err := c.pool.Settle(c.db.last-1, c.db.last, executed, nil)
	require.NoError(t, err)
	for _, a := range settlement.Reload {
		c.pool.Reload([]Snapshot{c.db.snapshot(a, c.db.accounts[a].NextNonce)})
	}
}

// revert undoes some layers, and drops the blocks that were built on them.
func (c *chain) revert(t *rapid.T) {
	if len(c.history) == 0 {
		t.Skip("no layer is applied")
	}
	kept := rapid.IntRange(0, len(c.history)-1).Draw(t, "kept")
	c.db.last -= wire.LayerID(len(c.history) - kept)
	c.db.accounts = c.history[kept]
	c.history = c.history[:kept]
	c.undecided = nil
	c.db.revert(c.db.last)
	c.pool.Rebuild(c.db.unexecuted())
}

// checkNextNonces requires that no proposal could skip a nonce.
func (c *chain) checkNextNonces(t *rapid.T) {
	for _, txs := range c.pool.Candidates(recently) {
		last := txs[len(txs)-1].Header
		require.Equal(t, c.db.accounts[last.Principal].NextNonce+uint64(len(txs)), last.Nonce+1)
	}
}
