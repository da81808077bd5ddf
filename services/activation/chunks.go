package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// packInterval is the pause before each packing. The ATXs that mainnet brings meanwhile add 0.2 s to a start.
const packInterval = 5 * time.Minute

// pack packs new ATXs into chunks, until ctx ends. It begins with a pause, which leaves the cores to the start.
func (s *Service) pack(ctx context.Context) {
	for actor.Sleep(ctx, packInterval) == nil {
		if err := db.PackChunks(ctx, s.deps.DB); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("packing ATXs failed; retrying", telemetry.KeyErr, err)
		}
	}
}
