package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertAttempt stores how proposing ended in a layer.
func (q queries) InsertAttempt(ctx context.Context, layer wire.LayerID, outcome consensus.Attempt) error {
	return store.Exec(ctx, q, statement("insert_attempt"), layer, string(outcome))
}

// PruneSchedules deletes the schedules and the attempts before an epoch, which begins with firstLayer.
func (q queries) PruneSchedules(ctx context.Context, oldest wire.EpochID, firstLayer wire.LayerID) error {
	return store.Exec(ctx, q, statement("prune_schedules"), oldest, firstLayer)
}
