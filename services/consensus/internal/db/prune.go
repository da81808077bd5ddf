package db

import (
	"context"

	"github.com/smeshery/smeshery/pkg/wire"
)

// PruneCertificates deletes the bytes of the certificates before a layer. Their blocks stay hare's outputs.
func (q queries) PruneCertificates(ctx context.Context, oldest wire.LayerID) error {
	return exec(ctx, q, "prune certificates", pruneCertificatesSQL, int64(oldest))
}

// PruneEpochs deletes the active sets before an epoch, and the schedules that were made of them.
func (q queries) PruneEpochs(ctx context.Context, oldest wire.EpochID) error {
	if err := exec(ctx, q, "prune active sets", pruneEpochsSQL, int64(oldest)); err != nil {
		return err
	}
	return q.deleteUnusedPieces(ctx)
}
