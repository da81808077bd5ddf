package db_test

import (
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	service "github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

var smesher = wire.NodeID{7}

// applyBusyLayers applies layers that each reward the smesher. The pool sends three transactions in each third one, and
// a few more that are never executed.
func applyBusyLayers(t *testing.T, d *store.DB, from, to wire.LayerID) {
	var h service.History
	for layer := from; layer <= to; layer++ {
		h.Layers = append(h.Layers, db.Layer{ID: layer, Root: &wire.Hash32{}})
		h.Effects.Rewards = append(h.Effects.Rewards, wire.Reward{Layer: layer, SmesherID: smesher})
		x := vm.Executed{
			ID:     wire.TransactionID(wire.Sum([]byte{byte(layer), byte(layer >> 8)})),
			Header: wire.TxHeader{Principal: pool, Nonce: uint64(layer)},
			Result: wire.TransactionResult{Layer: layer - layer%3, Addresses: []wire.Address{pool, address(1)}},
		}
		h.Transactions = append(h.Transactions, db.Transaction{ID: x.ID, Raw: []byte{1}, Header: &x.Header})
		if layer%97 != 0 {
			h.Effects.Executed = append(h.Effects.Executed, x)
		}
	}
	require.NoError(t, store.InTx(t.Context(), d, func(tx pgx.Tx) error {
		return service.WriteHistoryTx(t.Context(), tx, &h)
	}))
}

// requireCheapPages compares pages at all depths with the whole list, and limits the rows that they read of a table.
func requireCheapPages[T any](
	t *testing.T, d *store.DB, table string, list func(q store.Querier, limit, offset int64) ([]T, error),
) {
	const most = 10_000
	all, err := list(d, 1e6, 0)
	require.NoError(t, err)
	length := int64(len(all))
	require.Greater(t, length, int64(2*most))
	for _, offset := range []int64{1, 4090, 4400, 12_345, length - 150, length - 1, length, 1 << 40} {
		p := state.Page{Limit: 200, Offset: offset}
		read := rowsRead(t, d, table, func(tx pgx.Tx) {
			page, err := list(tx, p.Limit, p.Offset)
			require.NoError(t, err)
			require.Equal(t, cut(all, p), append([]T{}, page...))
		})
		require.Less(t, read, most, "%s at offset %d", table, offset)
	}
}

func TestLists_DeepPagesDoNotReadHistory(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	const first, reverted, listed, last = 3, 20_999, 23_999, 24_008
	url := storetest.URL(t, service.Schema())
	d := storetest.Open(t, url, "state")
	ctx := t.Context()
	applyBusyLayers(t, d, first, reverted+30)
	require.NoError(t, service.UpdateLists(ctx, d, func(wire.LayerID) {}))
	require.NoError(t, store.InTx(ctx, d, func(tx pgx.Tx) error { return db.RevertTx(ctx, tx, reverted) }))
	applyBusyLayers(t, d, reverted+1, listed)
	require.NoError(t, service.UpdateLists(ctx, d, func(wire.LayerID) {}))
	applyBusyLayers(t, d, listed+1, last)
	require.NoError(t, store.Exec(ctx, storetest.Open(t, url, ""), "VACUUM ANALYZE"))

	layers := state.Range{From: 30, To: last}
	for _, descending := range []bool{false, true} {
		requireCheapPages(t, d, "rewards", func(q store.Querier, limit, offset int64) ([]wire.Reward, error) {
			p := state.Page{Limit: limit, Offset: offset, Descending: descending}
			return state.ListRewards(ctx, q, state.RewardFilter{Layers: layers, Node: smesher[:]}, p)
		})
		filters := map[string]state.TransactionFilter{"results": {}, "touches": {From: &layers.From, Address: &pool}}
		for table, f := range filters {
			requireCheapPages(t, d, table, func(q store.Querier, limit, offset int64) ([]state.Transaction, error) {
				p := state.Page{Limit: limit, Offset: offset, Descending: descending}
				return state.ListTransactions(ctx, q, f, p)
			})
		}
	}
	requireCheapPages(t, d, "touches", func(q store.Querier, limit, offset int64) ([]uint64, error) {
		page, total, err := state.TransactionsOfPrincipal(ctx, q, pool, layers, limit, offset)
		require.EqualValues(t, layers.To-layers.From+1, total)
		nonces := slicesx.Map(page, func(x *state.PrincipalTransaction) uint64 { return x.Header.Nonce })
		require.True(t, slices.IsSorted(nonces))
		return nonces, err
	})
	_, total, err := state.TransactionsOfPrincipal(ctx, d, address(1), layers, 1, 0)
	require.NoError(t, err)
	require.Zero(t, total, "the recipient has sent nothing")
}
