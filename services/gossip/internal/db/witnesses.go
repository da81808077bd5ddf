package db

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Witnesses records which epochs witnesses have listed, and which peers cannot be witnesses yet
// (docs/design/signing.md).
type Witnesses struct{ DB *store.DB }

// Epochs returns the epochs that no witness must list any more, in ascending order.
func (w Witnesses) Epochs(ctx context.Context) ([]wire.EpochID, error) {
	return store.Query[wire.EpochID](ctx, w.DB, statement("witnessed_epochs")).All()
}

// RecordEpochs adds the epochs from first to last to the result of Epochs.
func (w Witnesses) RecordEpochs(ctx context.Context, first, last wire.EpochID) error {
	return store.Exec(ctx, w.DB, statement("insert_witnessed_epochs"), first, last)
}

// RecordLag makes IsLagging report true for a peer, for some time from now on.
func (w Witnesses) RecordLag(ctx context.Context, id peer.ID, catchUp time.Duration) error {
	return store.Exec(ctx, w.DB, statement("upsert_lagging_peer"), []byte(id), catchUp)
}

// IsLagging reports whether a peer is still given time to catch up.
func (w Witnesses) IsLagging(ctx context.Context, id peer.ID) (bool, error) {
	return store.Query[bool](ctx, w.DB, statement("is_lagging_peer"), []byte(id)).One()
}

// ForgetWitnessedEpochs empties the result of Witnesses.Epochs.
func ForgetWitnessedEpochs(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("delete_witnessed_epochs"))
}
