package db

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PruneCertificates deletes the bytes of the certificates before a layer. Their blocks stay hare's outputs.
func (q queries) PruneCertificates(ctx context.Context, oldest wire.LayerID) error {
	return store.Exec(ctx, q, statement("prune_certificates"), oldest)
}

// PruneEpochs deletes the active sets before an epoch.
func (q queries) PruneEpochs(ctx context.Context, oldest wire.EpochID) error {
	if err := store.Exec(ctx, q, statement("prune_epochs"), oldest); err != nil {
		return err
	}
	return q.deleteUnusedPieces(ctx)
}

// pruneLayers is the number of layers whose ballots one transaction deletes.
const pruneLayers = 8

// PruneBallots deletes the ballots before a layer, and records that peers must not be served those layers. It
// reports whether there were any.
func (q queries) PruneBallots(ctx context.Context, oldest wire.LayerID) (bool, error) {
	for pruned := false; ; pruned = true {
		tag, err := q.Exec(ctx, statement("prune_ballots"), oldest, pruneLayers)
		if err != nil {
			return pruned, fmt.Errorf("prune ballots: %w", err)
		}
		if tag.RowsAffected() == 0 {
			return pruned, nil
		}
	}
}
