package mempool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// These tests check the known weaknesses of go-spacemesh (spec 07 §18), and why they
// are harmless here.

// full returns a pool and a database with MaxNonces transactions of one account.
func full(t *testing.T) (*Pool, *database, func(nonce, price uint64, id byte) Tx) {
	pool, db := NewPool(), newDatabase()
	db.accounts[address(0)] = wire.Account{Balance: 1 << 40}
	tx := func(nonce, price uint64, id byte) Tx {
		return Tx{
			ID:     wire.TransactionID{id, byte(nonce)},
			Header: wire.TxHeader{Principal: address(0), Nonce: nonce, MaxGas: 10, GasPrice: price},
		}
	}
	for nonce := range uint64(MaxNonces) {
		cheap := tx(nonce, 1, 1)
		require.NoError(t, pool.Add(cheap, db))
		db.store(cheap, WithHeader)
	}
	return pool, db, tx
}

// A full account accepts no replacement, but the better transaction is stored, the
// account is marked, and the reload after the next block selects it.
func TestPool_FullAccountAcceptsNoReplacement(t *testing.T) {
	pool, db, tx := full(t)
	better := tx(50, 9, 2)
	require.NoError(t, pool.Add(better, db))
	db.store(better, WithHeader)
	require.False(t, pool.Has(better.ID))
	checkInvariants(t, pool)

	settlement, err := pool.Settle(7, 8, nil, nil)
	require.NoError(t, err)
	require.Equal(t, []wire.Address{address(0)}, settlement.Reload)
	pool.Reload([]Snapshot{db.snapshot(address(0), 0)})
	require.True(t, pool.Has(better.ID))
	require.False(t, pool.Has(tx(50, 1, 1).ID))
	require.Equal(t, MaxNonces, pool.Len())
}

// An account that only received coins keeps its old balance, so affordable
// transactions are rejected until the account is reloaded.
func TestReload_CorrectsStaleBalance(t *testing.T) {
	pool, db, _ := full(t)
	db.accounts[address(0)] = wire.Account{Balance: 1 << 62}
	_, balance, err := pool.Projection(address(0), db)
	require.NoError(t, err)
	require.Equal(t, uint64(1<<40-MaxNonces*10), balance)
	pool.Reload([]Snapshot{db.snapshot(address(0), 0)})
	_, balance, err = pool.Projection(address(0), db)
	require.NoError(t, err)
	require.Equal(t, uint64(1<<62-MaxNonces*10), balance)
}

// A block's gas may exceed the limit: the subtraction wraps and does not truncate the
// list. The state machine then skips the surplus transactions, in the same way in every
// node.
func TestPrune_Wraps(t *testing.T) {
	txs := []*Tx{
		{Header: wire.TxHeader{MaxGas: 60}}, {Header: wire.TxHeader{MaxGas: 60}}, {Header: wire.TxHeader{MaxGas: 60}},
	}
	require.Len(t, prune(txs, 100), 3, "wrapped")
	require.Len(t, prune(txs, 120), 2, "used up exactly")
}

// A price that makes the spending wrap is accepted with the small result, but it can
// never increase a balance in the pool.
func TestPool_SpendingWraps(t *testing.T) {
	pool, db := NewPool(), newDatabase()
	db.accounts[address(0)] = wire.Account{Balance: 100}
	tx := Tx{ID: wire.TransactionID{1}, Header: wire.TxHeader{Principal: address(0), MaxGas: 2, GasPrice: 1<<63 + 5}}
	require.Equal(t, uint64(10), tx.Spending())
	require.NoError(t, pool.Add(tx, db))
	_, balance, err := pool.Projection(address(0), db)
	require.NoError(t, err)
	require.Equal(t, uint64(90), balance)
	checkInvariants(t, pool)
}
