package state

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

// These functions load the trusted history of a checkpoint or a snapshot. No state service may run meanwhile.

// ClearTx archives the history in the schema that archive names.
func ClearTx(ctx context.Context, tx pgx.Tx, archive string) error {
	return Schema().ArchiveTx(ctx, tx, archive, func(table string) bool {
		return table == "lease" || table == "lease_holders" || table == "outbox" // their sequences must never restart
	})
}

// BeginTx starts a cleared state at the effective genesis of n, without any account (spec 07 §11.5).
func BeginTx(ctx context.Context, tx pgx.Tx, n *network.Params) error {
	origin, err := originOf(n)
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+schemaName); err != nil {
		return err
	}
	return ledger.BeginTx(ctx, tx, origin)
}

// RestartTx makes the state of n continue at layer first, and keeps its accounts and its history
// (docs/design/consensus.md).
func RestartTx(ctx context.Context, tx pgx.Tx, n *network.Params, first wire.LayerID) error {
	origin, err := originOf(n)
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+schemaName); err != nil {
		return err
	}
	return ledger.RestartTx(ctx, tx, origin, first)
}

// Rows of a History.
type (
	// Block is a block with its id and its bytes.
	Block = db.Block
	// Transaction is a raw transaction, with its header if it was verified.
	Transaction = db.Transaction
	// Layer is an applied layer.
	Layer = db.Layer
)

// History is a batch of rows.
type History struct {
	// Effects has the accounts, results and rewards of any number of layers.
	Effects      vm.Effects
	Transactions []Transaction
	Blocks       []Block
	// Layers are consecutive.
	Layers []Layer
}

// WriteHistoryTx stores new rows. It needs no index of accounts, rewards and block_transactions. The search path of
// tx must be the service's schema.
func WriteHistoryTx(ctx context.Context, tx pgx.Tx, h *History) error {
	if err := db.WriteEffectsTx(ctx, tx, &h.Effects); err != nil {
		return err
	}
	if _, err := db.StoreTransactionsTx(ctx, tx, h.Transactions); err != nil {
		return err
	}
	if len(h.Blocks) > 0 {
		if _, err := db.StoreBlocksTx(ctx, tx, h.Blocks...); err != nil {
			return err
		}
	}
	if len(h.Layers) == 0 {
		return nil
	}
	return db.WriteLayersTx(ctx, tx, h.Layers)
}

// UpdateLists adds all applied layers to the tables for the API's lists, and reports the last one that they have.
func UpdateLists(ctx context.Context, d *store.DB, progress func(listed wire.LayerID)) error {
	for {
		more, err := db.UpdateLists(ctx, d, db.ListedLoaded)
		if err != nil || !more {
			return err
		}
		listed, err := db.Listed(ctx, d)
		if err != nil {
			return err
		}
		progress(listed)
	}
}
