package db_test

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	service "github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// history has the rows that lists should return, and the tables that they read.
type history struct {
	t  *rapid.T
	db *store.DB
	// layers are the effects of each applied layer.
	layers  []vm.Effects
	waiting []wire.TransactionID
	serial  uint32
	cursors state.Cursors
}

func TestLists_PagesArePartsOfTheList(t *testing.T) {
	url := storetest.URL(t, service.Schema())
	d := storetest.Open(t, url, "state")
	rapid.Check(t, func(t *rapid.T) {
		_, err := d.Exec(context.Background(),
			`DELETE FROM accounts; DELETE FROM rewards; DELETE FROM results; DELETE FROM transactions;
			DELETE FROM waiting; DELETE FROM layers; DELETE FROM newest; DELETE FROM touches;
			DELETE FROM list_counts; UPDATE listed SET layer = -1`)
		require.NoError(t, err)
		h := &history{t: t, db: d, cursors: state.NewCursors()}
		t.Repeat(map[string]func(*rapid.T){
			"apply":        func(*rapid.T) { h.apply() },
			"revert":       func(*rapid.T) { h.revert() },
			"list":         func(*rapid.T) { h.list() },
			"accounts":     func(*rapid.T) { h.accounts() },
			"rewards":      func(*rapid.T) { h.rewards() },
			"transactions": func(*rapid.T) { h.transactions() },
		})
	})
}

func (h *history) tx(f func(pgx.Tx) error) {
	require.NoError(h.t, store.InTx(context.Background(), h.db, f))
}

func (h *history) id() (id wire.TransactionID) {
	h.serial++
	return wire.TransactionID(wire.Sum([]byte{byte(h.serial), byte(h.serial >> 8)}))
}

// apply adds a layer with some effects of each kind, and pending transactions.
func (h *history) apply() {
	layer := wire.LayerID(len(h.layers))
	e := vm.Effects{Layer: layer}
	for _, n := range h.indices("accounts", 12) {
		e.Accounts = append(e.Accounts, wire.Account{
			Layer: layer, Address: address(n), Balance: uint64(layer), State: []byte{},
		})
	}
	for _, n := range h.indices("identities", 6) {
		e.Rewards = append(e.Rewards, wire.Reward{
			Layer: layer, SmesherID: wire.NodeID{byte(n)}, Coinbase: address(n % 3), TotalReward: 1,
		})
	}
	var stored []db.Transaction
	for range rapid.IntRange(0, 5).Draw(h.t, "transactions") {
		x := vm.Executed{ID: h.id(), Result: wire.TransactionResult{Layer: layer}}
		for _, n := range h.indices("touched", 4) {
			x.Result.Addresses = append(x.Result.Addresses, address(n))
		}
		e.Executed = append(e.Executed, x)
		stored = append(stored, db.Transaction{ID: x.ID, Raw: []byte{1}})
	}
	for range rapid.IntRange(0, 2).Draw(h.t, "waiting") {
		h.waiting = append(h.waiting, h.id())
		stored = append(stored, db.Transaction{ID: h.waiting[len(h.waiting)-1], Raw: []byte{2}})
	}
	h.tx(func(tx pgx.Tx) error {
		_, failed := db.StoreTransactionsTx(context.Background(), tx, stored)
		require.NoError(h.t, failed)
		require.NoError(h.t, db.WriteEffectsTx(context.Background(), tx, &e))
		return db.WriteLayersTx(context.Background(), tx, []db.Layer{{ID: layer, Root: &wire.Hash32{}}})
	})
	h.layers = append(h.layers, e)
}

func (h *history) indices(label string, below int) []int {
	return rapid.SliceOfNDistinct(rapid.IntRange(0, below-1), 0, below/2, rapid.ID[int]).Draw(h.t, label)
}

func address(n int) wire.Address { return wire.Address{4: byte(n)} }

func (h *history) revert() {
	if len(h.layers) < 2 {
		return
	}
	to := rapid.IntRange(max(0, len(h.layers)-4), len(h.layers)-2).Draw(h.t, "to")
	for _, e := range h.layers[to+1:] {
		for _, x := range e.Executed {
			h.waiting = append(h.waiting, x.ID)
		}
	}
	h.layers = h.layers[:to+1]
	h.tx(func(tx pgx.Tx) error { return db.RevertTx(context.Background(), tx, wire.LayerID(to)) })
}

func (h *history) list() {
	for more := true; more; {
		var err error
		more, err = db.UpdateLists(context.Background(), h.db, db.ListedLive)
		require.NoError(h.t, err)
	}
}

// page generates a part of a list of n rows; clients often request the next one.
func (h *history) page(n int, descending bool) state.Page {
	return state.Page{
		Limit: rapid.Int64Range(1, 7).Draw(h.t, "limit"), Offset: rapid.Int64Range(0, int64(n)+2).Draw(h.t, "offset"),
		Descending: descending, Cursors: h.cursors,
	}
}

func cut[T any](rows []T, p state.Page) []T {
	rows = rows[min(p.Offset, int64(len(rows))):]
	return rows[:min(p.Limit, int64(len(rows)))]
}

func (h *history) accounts() {
	newest := make(map[wire.Address]wire.LayerID)
	for _, e := range h.layers {
		for _, a := range e.Accounts {
			newest[a.Address] = a.Layer
		}
	}
	all := make([]wire.Account, 0, len(newest))
	for a, layer := range newest {
		all = append(all, wire.Account{Address: a, Layer: layer, Balance: uint64(layer)})
	}
	slices.SortFunc(all, func(a, b wire.Account) int {
		return cmp.Or(cmp.Compare(b.Layer, a.Layer), bytes.Compare(a.Address[:], b.Address[:]))
	})
	for range 3 {
		p := h.page(len(all), false)
		var got []wire.Account
		h.tx(func(tx pgx.Tx) (err error) {
			got, err = state.ListAccounts(context.Background(), tx, p)
			return err
		})
		require.Equal(h.t, cut(all, p), append(all[:0:0], got...))
	}
}

func (h *history) rewards() {
	var f state.RewardFilter
	f.Layers = state.Range{From: 1, To: wire.LayerID(rapid.IntRange(1, 20).Draw(h.t, "last"))}
	switch rapid.IntRange(0, 2).Draw(h.t, "filter") {
	case 1:
		a := address(1)
		f.Coinbase = a[:]
	case 2:
		f.Node = make([]byte, 32)
	}
	descending := rapid.Bool().Draw(h.t, "descending")
	all := []wire.Reward{}
	for _, e := range h.layers {
		for _, r := range e.Rewards {
			if r.Layer >= f.Layers.From && r.Layer <= f.Layers.To &&
				(f.Coinbase == nil || bytes.Equal(f.Coinbase, r.Coinbase[:])) &&
				(f.Node == nil || bytes.Equal(f.Node, r.SmesherID[:])) {
				all = append(all, r)
			}
		}
	}
	slices.SortFunc(all, func(a, b wire.Reward) int {
		return cmp.Or(cmp.Compare(a.Layer, b.Layer), bytes.Compare(a.Coinbase[:], b.Coinbase[:]),
			bytes.Compare(a.SmesherID[:], b.SmesherID[:]))
	})
	if descending {
		slices.Reverse(all)
	}
	for range 3 {
		p := h.page(len(all), descending)
		var got []wire.Reward
		h.tx(func(tx pgx.Tx) (err error) {
			got, err = state.ListRewards(context.Background(), tx, f, p)
			return err
		})
		require.Equal(h.t, cut(all, p), append(all[:0:0], got...))
	}
}

// row is a transaction with its position in lists; -1 is no layer.
type row struct {
	layer int
	id    wire.TransactionID
}

func (h *history) transactions() {
	var f state.TransactionFilter
	if rapid.Bool().Draw(h.t, "bounded") {
		from, to := wire.LayerID(1), wire.LayerID(rapid.IntRange(1, 20).Draw(h.t, "last"))
		f.From, f.To = &from, &to
	}
	if rapid.Bool().Draw(h.t, "of an account") {
		a := address(rapid.IntRange(0, 1).Draw(h.t, "account"))
		f.Address = &a
	}
	descending := rapid.Bool().Draw(h.t, "descending")
	all := []row{}
	for _, e := range h.layers {
		for _, x := range e.Executed {
			layer := x.Result.Layer
			if (f.From == nil || layer >= *f.From && layer <= *f.To) &&
				(f.Address == nil || slices.Contains(x.Result.Addresses, *f.Address)) {
				all = append(all, row{int(layer), x.ID})
			}
		}
	}
	if f.From == nil && f.Address == nil {
		for _, id := range h.waiting {
			all = append(all, row{-1, id})
		}
	}
	if rapid.Bool().Draw(h.t, "by their ids") {
		for _, r := range all {
			f.IDs = append(f.IDs, r.id[:])
		}
	}
	slices.SortFunc(all, func(a, b row) int {
		layers := cmp.Compare(a.layer, b.layer)
		if descending {
			layers = -layers
		}
		return cmp.Or(layers, bytes.Compare(a.id[:], b.id[:]))
	})
	for range 3 {
		p := h.page(len(all), descending)
		got := []row{}
		h.tx(func(tx pgx.Tx) error {
			found, err := state.ListTransactions(context.Background(), tx, f, p)
			for _, x := range found {
				layer := -1
				if x.Result != nil {
					layer = int(x.Result.Layer)
				}
				got = append(got, row{layer, x.ID})
			}
			return err
		})
		require.Equal(h.t, cut(all, p), append(all[:0:0], got...))
	}
}
