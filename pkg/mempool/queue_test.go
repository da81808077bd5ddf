package mempool

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// payment returns a transaction of a local client, from the account 0.
func payment(nonce, gas, price, amount uint64) Tx {
	header := wire.TxHeader{Principal: address(0), Nonce: nonce, MaxGas: gas, GasPrice: price, MaxSpend: amount}
	return Tx{ID: wire.TransactionID(wire.Sum(fmt.Append(nil, nonce, gas, price, amount))), Header: header, Local: true}
}

func TestAdd_RefusesOnlyLocalClients(t *testing.T) {
	const cost, spare = 20, 100
	for name, c := range map[string]struct {
		pending uint64
		tx      Tx
		refusal error
	}{
		"the same again":              {1, payment(0, 10, 1, 10), nil},
		"a nonce that is taken":       {1, payment(0, 10, 1, 11), violation(RuleNonceTaken)},
		"more gas at the same price":  {1, payment(0, 11, 1, 10), violation(RuleNonceTaken)},
		"a higher price, a lower fee": {1, payment(0, 4, 2, 10), violation(RuleNonceTaken)},
		"a higher price":              {2, payment(0, 10, 2, spare), nil},
		"the coins of a later nonce":  {2, payment(0, 10, 2, spare+1), violation(RuleBalance)},
		"taken beyond the list":       {MaxNonces + 1, payment(MaxNonces, 10, 1, 11), violation(RuleNonceTaken)},
		"too costly beyond the list":  {MaxNonces, payment(MaxNonces, 10, 1, spare), violation(RuleBalance)},
		"the last that fits":          {MaxPending - 1, payment(MaxPending-1, 10, 1, 10), nil},
		"one too many":                {MaxPending, payment(MaxPending, 10, 1, 10), violation(RuleQueueFull)},
		"a replacement while full":    {MaxPending, payment(0, 10, 2, 10), nil},
	} {
		t.Run(name, func(t *testing.T) {
			pool, db := NewPool(), newDatabase()
			db.accounts[address(0)] = wire.Account{Balance: c.pending*cost + spare}
			for nonce := range c.pending {
				require.NoError(t, pool.Add(payment(nonce, 10, 1, 10), db))
			}
			before := pool.Local()
			require.Equal(t, c.refusal, pool.Add(c.tx, db))
			if c.refusal != nil {
				require.Equal(t, before, pool.Local())
				require.False(t, pool.Has(c.tx.ID))
			}
			c.tx.Local = false
			require.NoError(t, pool.Add(c.tx, db), "go-spacemesh accepts it from a peer")
		})
	}
}

func TestCandidates_PassAGapAfterTheDeadline(t *testing.T) {
	pool := NewPool()
	for _, nonce := range []uint64{0, 2, 3} {
		require.NoError(t, pool.Add(payment(nonce, 10, 1, 10), rich{}))
	}
	require.Len(t, pool.Candidates(0)[0], 1)
	require.Len(t, pool.Candidates(1)[0], 3)
}

// A revert can take away the deposit that has paid for a transaction.
func TestPool_UnaffordableTransactionDoesNotBlockItsAccount(t *testing.T) {
	pool := NewPool()
	pool.Reload([]Snapshot{{Address: address(0), Balance: 100, Pending: []Tx{payment(0, 10, 1, 500)}}})
	nonce, balance, err := pool.Projection(address(0), nil)
	require.NoError(t, err)
	require.EqualValues(t, 1, nonce)
	require.EqualValues(t, 100, balance)
	next := payment(nonce, 10, 1, 50)
	require.NoError(t, pool.Add(next, nil))
	require.Equal(t, [][]*Tx{{&next}}, pool.Candidates(passGaps))
}

func TestAdd_FillsAGapOfAFullQueue(t *testing.T) {
	pool := NewPool()
	for nonce := range uint64(MaxPending) {
		require.NoError(t, pool.Add(payment(nonce+1, 10, 1, 10), rich{}))
	}
	require.NoError(t, pool.Add(payment(0, 10, 1, 10), rich{}))
}
