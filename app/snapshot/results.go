package snapshot

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/state"
)

// mesh is a batch for state and consensus. Nothing in it is a result of a layer above the tip: the other node may
// have stopped while it applied one, and this node applies it again.
type mesh struct {
	state     state.History
	consensus consensus.Results
}

func writeMesh(ctx context.Context, tx pgx.Tx, batch mesh) error {
	if err := state.WriteHistoryTx(ctx, tx, &batch.state); err != nil {
		return err
	}
	if err := bulk.UseTx(ctx, tx, consensusSchema); err != nil {
		return err
	}
	return consensus.CopyResultsTx(ctx, tx, batch.consensus)
}

func (l *loader) blocks(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Block, mesh]{
		kind: history.Blocks, schema: stateSchema, rows: l.src.Blocks(ctx), write: writeMesh,
		add: func(batch *mesh, b history.Block, _ int64) (int, error) {
			body, err := decodeBlock(&b)
			batch.state.Blocks = append(batch.state.Blocks, state.Block{ID: b.ID, Body: body, Blob: b.Blob})
			if b.Validity != nil && b.Layer <= l.report.Tip {
				batch.consensus.Validity = append(batch.consensus.Validity,
					consensus.Validity{Block: b.ID, Layer: b.Layer, Valid: *b.Validity})
			}
			return len(b.Blob), err
		},
	})
}

func (l *loader) layers(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Layer, mesh]{
		kind: history.Layers, schema: stateSchema, rows: l.src.Layers(ctx), write: writeMesh,
		add: func(batch *mesh, layer history.Layer, _ int64) (int, error) {
			row := consensus.Layer{Layer: layer.Layer, Coin: layer.WeakCoin}
			if layer.Layer < l.report.First {
				return 0, nil
			}
			if layer.Layer <= l.report.Tip {
				if layer.Applied == nil {
					return 0, damaged("layer %v changed during the import", layer.Layer)
				}
				row.Processed = true
				row.Hash = layer.Aggregated
				batch.state.Layers = append(batch.state.Layers,
					state.Layer{ID: layer.Layer, Block: *layer.Applied, Root: layer.Root})
			}
			batch.consensus.Layers = append(batch.consensus.Layers, row)
			return 0, nil
		},
	})
}

func (l *loader) transactions(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Transaction, mesh]{
		kind: history.Transactions, schema: stateSchema, rows: l.src.Transactions(ctx), write: writeMesh,
		add: func(batch *mesh, t history.Transaction, _ int64) (int, error) {
			return len(t.Raw) + len(t.Result), l.addTransaction(&batch.state, &t)
		},
	})
}

func (l *loader) addTransaction(batch *state.History, t *history.Transaction) error {
	if wire.NewRawTx(t.Raw).ID != t.ID {
		return damaged("transaction %v does not match its id", t.ID)
	}
	row := state.Transaction{ID: t.ID, Raw: t.Raw, Received: t.Received}
	applied := len(t.Result) > 0 && t.Layer != nil && *t.Layer <= l.report.Tip
	if applied || len(t.Header) > 0 {
		row.Header = new(wire.TxHeader)
		if err := codec.Decode(t.Header, row.Header); err != nil {
			return damaged("header of transaction %v: %v", t.ID, err)
		}
	}
	batch.Transactions = append(batch.Transactions, row)
	if applied {
		x := vm.Executed{ID: t.ID, Header: *row.Header}
		if err := codec.Decode(t.Result, &x.Result); err != nil || x.Result.Layer != *t.Layer {
			return damaged("transaction %v has no result in layer %v", t.ID, *t.Layer)
		}
		batch.Effects.Executed = append(batch.Effects.Executed, x)
	}
	return nil
}

func (l *loader) accounts(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Account, mesh]{
		kind: history.Accounts, schema: stateSchema, rows: l.src.Accounts(ctx), write: writeMesh,
		add: func(batch *mesh, a history.Account, _ int64) (int, error) {
			if a.Layer <= l.report.Tip {
				batch.state.Effects.Accounts = append(batch.state.Effects.Accounts, wire.Account{
					Layer: a.Layer, Address: a.Address, NextNonce: a.NextNonce, Balance: a.Balance,
					TemplateAddress: a.Template, State: a.State,
				})
			}
			return len(a.State), nil
		},
	})
}

func (l *loader) rewards(ctx context.Context) error {
	anonymous := 0
	err := copyRows(ctx, l, table[history.Reward, mesh]{
		kind: history.Rewards, schema: stateSchema, rows: l.src.Rewards(ctx), write: writeMesh,
		add: func(batch *mesh, r history.Reward, _ int64) (int, error) {
			if wire.IsZero(r.NodeID) {
				anonymous++
			}
			if r.Layer <= l.report.Tip {
				batch.state.Effects.Rewards = append(batch.state.Effects.Rewards, wire.Reward{
					SmesherID: r.NodeID, Coinbase: r.Coinbase, Layer: r.Layer,
					TotalReward: r.Total, LayerReward: r.LayerReward,
				})
			}
			return 0, nil
		},
	})
	if anonymous > 0 {
		l.report.Notes = append(l.report.Notes, fmt.Sprintf(
			"%d rewards have no identity; they are listed with an all-zero id", anonymous))
	}
	return err
}
