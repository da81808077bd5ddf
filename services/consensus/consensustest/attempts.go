package consensustest

import (
	"context"
	"maps"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// InsertAttempt implements db.Queries. It stores nothing, since only the gateway reads these rows.
func (*Tables) InsertAttempt(context.Context, wire.LayerID, consensus.Attempt) error { return nil }

// PruneSchedules implements db.Queries.
func (t *Tables) PruneSchedules(_ context.Context, oldest wire.EpochID, _ wire.LayerID) error {
	defer t.lock()()
	maps.DeleteFunc(t.schedules, func(key scheduled, _ db.Schedule) bool { return key.epoch < oldest })
	return nil
}
