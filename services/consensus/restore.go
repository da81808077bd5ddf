package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// These functions load the trusted history of a checkpoint or a snapshot. No consensus may run meanwhile.

// ClearTx archives the history in the schema that archive names.
func ClearTx(ctx context.Context, tx pgx.Tx, archive string) error {
	err := Schema().ArchiveTx(ctx, tx, archive, func(table string) bool {
		switch table {
		case "built", // prevents a second ballot of an identity in a layer
			"lease", "lease_holders", "outbox": // their numbers must keep growing
			return true
		}
		return false
	})
	if err != nil {
		return err
	}
	if err := outbox.DiscardTx(ctx, tx); err != nil {
		return fmt.Errorf("delete unpublished events of the old history: %w", err)
	}
	return nil
}

// BeginTx starts a cleared history at the effective genesis of n (spec 07 §11.5).
func BeginTx(ctx context.Context, tx pgx.Tx, n *network.Params) error {
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+Schema().Name); err != nil {
		return err
	}
	_, err := db.On(tx).Claim(ctx, db.History{Genesis: n.Genesis.ID(), Restored: n.Restored})
	return err
}

// RestartTx makes consensus continue at layer first (docs/design/consensus.md). It keeps the history up to the layer
// lastUsed. Later layers have no ballots, and what is stored about them may come from a clock that was ahead.
func RestartTx(ctx context.Context, tx pgx.Tx, n *network.Params, lastUsed, first wire.LayerID) error {
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+Schema().Name); err != nil {
		return err
	}
	if err := db.On(tx).Rewind(ctx, lastUsed, lastUsed, n.Epoch(lastUsed)); err != nil {
		return err
	}
	return db.SetRestored(ctx, tx, first)
}

// Rows for CopyResultsTx.
type (
	// Results is a batch of what consensus has decided.
	Results = db.Results
	// Layer has the weak coin and the hash of a layer.
	Layer = db.Layer
	// Validity is the tortoise's decision about a block.
	Validity = db.Validity
	// Output is an output of hare.
	Output = db.Output
	// EpochBeacon is the beacon of an epoch.
	EpochBeacon = db.EpochBeacon
)

// CopyResultsTx stores new rows. The search path of tx must be the service's schema.
func CopyResultsTx(ctx context.Context, tx pgx.Tx, r Results) error {
	return db.CopyResultsTx(ctx, tx, &r)
}
