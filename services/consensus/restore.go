package consensus

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// RestoreTx starts a new history at the layer that n.Restored names (spec 07 §11.5). The
// old tables are archived in a schema named aside. No consensus may run meanwhile.
func RestoreTx(ctx context.Context, tx pgx.Tx, n *network.Params, aside string) error {
	err := Schema().ArchiveTx(ctx, tx, aside, func(table string) bool {
		switch table {
		case "built", // prevents a second ballot of an identity in a layer
			"lease", "outbox": // their numbers must keep growing
			return true
		}
		return false
	})
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "DELETE FROM outbox WHERE sent_at IS NULL"); err != nil {
		return fmt.Errorf("delete unpublished proposals of the old history: %w", err)
	}
	_, err = db.On(tx).Claim(ctx, db.History{Genesis: n.Genesis.ID(), Restored: n.Restored})
	return err
}
