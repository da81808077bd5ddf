package db

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Statements of COPY; their columns stand in the functions below.
const (
	copyAccountsSQL = "COPY accounts (address, layer, balance, next_nonce, template, state) FROM STDIN BINARY"
	copyResultsSQL  = "COPY results (id, layer, block, header, result, addresses) FROM STDIN BINARY"
	copyRewardsSQL  = "COPY rewards (node_id, layer, coinbase, total_reward, layer_reward) FROM STDIN BINARY"
)

// WriteAccountsTx adds account versions.
func WriteAccountsTx(ctx context.Context, tx pgx.Tx, accounts []wire.Account) error {
	if len(accounts) == 0 {
		return nil
	}
	return copyTx(ctx, tx, copyAccountsSQL,
		indicesByKey(accounts, func(a *wire.Account) []byte { return a.Address[:] }),
		func(r *rowBuffer, i int) error {
			a := &accounts[i]
			r.beginRow(6) // the number of columns
			r.bytes(a.Address[:])
			r.integer(uint32(a.Layer))
			r.bigint(a.Balance)
			r.bigint(a.NextNonce)
			if a.TemplateAddress == nil {
				r.null()
			} else {
				r.bytes(a.TemplateAddress[:])
			}
			r.bytes(a.State)
			return nil
		})
}

// WriteEffectsTx adds the effects of a layer, except its marker.
func WriteEffectsTx(ctx context.Context, tx pgx.Tx, e *vm.Effects) error {
	if err := WriteAccountsTx(ctx, tx, e.Accounts); err != nil {
		return err
	}
	if err := writeResultsTx(ctx, tx, e.Executed); err != nil {
		return err
	}
	if len(e.Rewards) == 0 {
		return nil
	}
	return copyTx(ctx, tx, copyRewardsSQL, slices.Values(e.Rewards), func(r *rowBuffer, w wire.Reward) error {
		r.beginRow(5) // the number of columns
		r.bytes(w.SmesherID[:])
		r.integer(uint32(w.Layer))
		r.bytes(w.Coinbase[:])
		r.bigint(w.TotalReward)
		r.bigint(w.LayerReward)
		return nil
	})
}

func writeResultsTx(ctx context.Context, tx pgx.Tx, executed []vm.Executed) error {
	if len(executed) == 0 {
		return nil
	}
	return copyTx(ctx, tx, copyResultsSQL, indicesByKey(executed, func(x *vm.Executed) []byte { return x.ID[:] }),
		func(r *rowBuffer, i int) error {
			x := &executed[i]
			r.beginRow(6) // the number of columns
			r.bytes(x.ID[:])
			r.bigint(uint64(x.Result.Layer))
			r.bytes(x.Result.Block[:])
			if err := r.encoded(func(b []byte) ([]byte, error) { return codec.Append(b, &x.Header) }); err != nil {
				return err
			}
			if err := r.encoded(func(b []byte) ([]byte, error) { return codec.Append(b, &x.Result) }); err != nil {
				return err
			}
			r.array(len(x.Result.Addresses), func(i int) []byte { return x.Result.Addresses[i][:] })
			return nil
		})
}

// indicesByKey returns the indices of rows in the order of their keys: inserting into an
// index in its order is several times faster than at random.
func indicesByKey[T any](rows []T, key func(*T) []byte) iter.Seq[int] {
	order := make([]int, len(rows))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return bytes.Compare(key(&rows[a]), key(&rows[b])) })
	return slices.Values(order)
}

// RevertTx undoes all layers above to. Transactions that were first verified in these
// layers keep their headers.
func RevertTx(ctx context.Context, tx pgx.Tx, to wire.LayerID) error {
	if err := keepHeadersTx(ctx, tx, to); err != nil {
		return err
	}
	if err := revertListsTx(ctx, tx, to); err != nil {
		return err
	}
	for _, sql := range []string{statement("revert_accounts"), statement("revert_rewards"), statement("revert_results"),
		statement("revert_layers")} {
		if _, err := tx.Exec(ctx, sql, to); err != nil {
			return fmt.Errorf("revert to layer %v: %w", to, err)
		}
	}
	return nil
}

func keepHeadersTx(ctx context.Context, tx pgx.Tx, to wire.LayerID) error {
	headers, err := store.Query[Header](ctx, tx, statement("reverted_without_header"), to).All()
	if err != nil {
		return err
	}
	return SetHeadersTx(ctx, tx, headers)
}

// Header is the header of a verified transaction.
type Header struct {
	ID     wire.TransactionID
	Header wire.TxHeader
}

// SetHeadersTx stores the headers of transactions that have none yet.
func SetHeadersTx(ctx context.Context, tx pgx.Tx, headers []Header) error {
	if len(headers) == 0 {
		return nil
	}
	return store.Exec(ctx, tx, statement("set_headers"),
		slicesx.Map(headers, func(h *Header) []byte { return h.ID[:] }),
		slicesx.Map(headers, func(h *Header) []byte { return codec.MustEncode(&h.Header) }),
		slicesx.Map(headers, func(h *Header) []byte { return h.Header.Principal[:] }),
		slicesx.Map(headers, func(h *Header) int64 { return int64(h.Header.Nonce) }))
}
