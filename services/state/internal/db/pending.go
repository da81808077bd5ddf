package db

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL about pending transactions.
var (
	pendingOfSQL      = statement("pending_of")
	allPendingSQL     = statement("all_pending")
	nextInclusionsSQL = statement("next_inclusions")
)

// PendingOf returns the pending transactions of accounts: verified, without a result,
// from the account's next nonce on, in any order. Inclusions are those after the layer
// applied.
func PendingOf(
	ctx context.Context, q store.Querier, accounts []wire.Account, applied wire.LayerID,
) ([]mempool.Tx, error) {
	return pending(ctx, q, pendingOfSQL,
		store.Column(accounts, func(a *wire.Account) []byte { return a.Address[:] }),
		store.Column(accounts, func(a *wire.Account) int64 { return int64(a.NextNonce) }),
		int64(applied))
}

// AllPending returns all verified transactions without a result, in any order.
func AllPending(ctx context.Context, q store.Querier, applied wire.LayerID) ([]mempool.Tx, error) {
	return pending(ctx, q, allPendingSQL, int64(applied))
}

func pending(ctx context.Context, q store.Querier, sql string, args ...any) ([]mempool.Tx, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read pending transactions: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (t mempool.Tx, err error) {
		var id, header, block []byte
		var layer int64
		if err = row.Scan(&id, &header, &t.Received, &layer, &block); err != nil {
			return t, err
		}
		t.ID, t.Layer = wire.TransactionID(id), wire.LayerID(layer)
		copy(t.Block[:], block)
		return t, codec.Decode(header, &t.Header)
	})
	if err != nil {
		return nil, fmt.Errorf("read pending transactions: %w", err)
	}
	return out, nil
}

// Snapshots groups pending transactions by account, in the order that mempool.Pool
// expects. An account without any gets a snapshot too.
func Snapshots(accounts []wire.Account, pending []mempool.Tx) []mempool.Snapshot {
	out := make([]mempool.Snapshot, len(accounts))
	indices := make(map[wire.Address]int, len(accounts))
	for i, a := range accounts {
		out[i] = mempool.Snapshot{Address: a.Address, Nonce: a.NextNonce, Balance: a.Balance}
		indices[a.Address] = i
	}
	for _, tx := range pending {
		s := &out[indices[tx.Header.Principal]]
		s.Pending = append(s.Pending, tx)
	}
	for i := range out {
		slices.SortFunc(out[i].Pending, func(a, b mempool.Tx) int {
			return cmp.Or(cmp.Compare(a.Header.Nonce, b.Header.Nonce), cmp.Compare(a.Received, b.Received),
				wire.Compare(a.ID, b.ID))
		})
	}
	return out
}

// NextInclusions returns, for each transaction, the first stored block after a layer that
// includes it.
func NextInclusions(
	ctx context.Context, q store.Querier, ids []wire.TransactionID, after wire.LayerID,
) ([]mempool.Inclusion, error) {
	rows, err := q.Query(ctx, nextInclusionsSQL, txKeys(ids), int64(after))
	if err != nil {
		return nil, fmt.Errorf("read inclusions: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (n mempool.Inclusion, err error) {
		var id, block []byte
		var layer int64
		err = row.Scan(&id, &layer, &block)
		if err == nil {
			n.ID, n.Layer = wire.TransactionID(id), wire.LayerID(layer)
			copy(n.Block[:], block)
		}
		return n, err
	})
	if err != nil {
		return nil, fmt.Errorf("read inclusions: %w", err)
	}
	return out, nil
}
