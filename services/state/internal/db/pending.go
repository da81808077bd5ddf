package db

import (
	"cmp"
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PendingOf returns the pending transactions of accounts: verified, without a result,
// from the account's next nonce on, in any order.
func PendingOf(ctx context.Context, q store.Querier, accounts []wire.Account) ([]mempool.Tx, error) {
	return pending(ctx, q, statement("pending_of"),
		slicesx.Map(accounts, func(a *wire.Account) []byte { return a.Address[:] }),
		slicesx.Map(accounts, func(a *wire.Account) int64 { return int64(a.NextNonce) }))
}

// AllPending returns all verified transactions without a result, in any order.
func AllPending(ctx context.Context, q store.Querier) ([]mempool.Tx, error) {
	return pending(ctx, q, statement("all_pending"))
}

func pending(ctx context.Context, q store.Querier, sql string, args ...any) ([]mempool.Tx, error) {
	return store.Query[mempool.Tx](ctx, q, sql, args...).
		Into(func(t *mempool.Tx) []any { return []any{&t.ID, &t.Header, &t.Received, &t.Local} }).All()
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

// SurplusTransactions returns transactions that no block includes, except the newest keep of them.
// It marks those that a block includes, so that the next call does not read them.
func SurplusTransactions(ctx context.Context, q store.Querier, keep int) ([]wire.TransactionID, error) {
	return store.Query[wire.TransactionID](ctx, q, statement("surplus_transactions"), keep).All()
}

// DeleteUnexecuted deletes those of some transactions that no block includes, and returns their number.
func DeleteUnexecuted(ctx context.Context, q store.Querier, ids []wire.TransactionID) (int64, error) {
	return store.Query[int64](ctx, q, statement("delete_unexecuted"), ids).One()
}
