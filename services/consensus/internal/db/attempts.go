package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertAttempt stores how proposing ended in a layer.
func (q queries) InsertAttempt(ctx context.Context, layer wire.LayerID, outcome consensus.Attempt) error {
	return exec(ctx, q, "store outcome of proposing", insertAttemptSQL, int64(layer), string(outcome))
}

// PruneAttempts deletes those before a layer.
func (q queries) PruneAttempts(ctx context.Context, oldest wire.LayerID) error {
	return exec(ctx, q, "prune outcomes of proposing", pruneAttemptsSQL, int64(oldest))
}
