package db

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// pruneBatch is the number of ATXs whose bodies one transaction deletes.
const pruneBatch = 1000

// PruneBodies deletes the bodies of the ATXs that were published more than retain epochs before the current one, except
// those of local identities. While the node syncs, the latest epoch with ATXs takes the place of the current one.
// It reports whether there were any.
func PruneBodies(ctx context.Context, q store.Execer, current wire.EpochID, retain uint32) (bool, error) {
	for pruned := false; ; pruned = true {
		tag, err := q.Exec(ctx, statement("prune_bodies"), current, retain, pruneBatch)
		if err != nil {
			return pruned, fmt.Errorf("prune bodies of ATXs: %w", err)
		}
		if tag.RowsAffected() == 0 {
			return pruned, nil
		}
	}
}
