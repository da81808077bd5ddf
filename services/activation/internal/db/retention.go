package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// pruneBatch is the number of ATXs whose bodies one transaction deletes.
const pruneBatch = 1000

// PruneBodies deletes the bodies of the ATXs that were published more than keptEpochs before the current epoch, and
// reports whether there were any. Local identities keep all their ATXs. While the node syncs, the latest epoch with
// ATXs takes the place of the current epoch.
func PruneBodies(ctx context.Context, q store.Execer, current wire.EpochID, keptEpochs uint32) (bool, error) {
	args := pgx.StrictNamedArgs{"current_epoch": current, "kept_epochs": keptEpochs, "batch_size": pruneBatch}
	pruned := false
	for {
		tag, err := q.Exec(ctx, statement("prune_bodies"), args)
		if err != nil {
			return pruned, fmt.Errorf("prune bodies of ATXs: %w", err)
		}
		if tag.RowsAffected() == 0 {
			return pruned, nil
		}
		pruned = true
	}
}
