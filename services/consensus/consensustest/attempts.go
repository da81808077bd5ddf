package consensustest

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InsertAttempt implements db.Queries. It stores nothing, since only the gateway reads these rows.
func (*Tables) InsertAttempt(context.Context, wire.LayerID, consensus.Attempt) error { return nil }

// PruneAttempts implements db.Queries.
func (*Tables) PruneAttempts(context.Context, wire.LayerID) error { return nil }
