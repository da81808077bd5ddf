package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// packInterval is the pause before each packing. The ATXs that mainnet brings meanwhile add 0.2 s to a start.
const packInterval = 5 * time.Minute

// pack packs new ATXs into chunks, until ctx ends. It begins with a pause, which leaves the cores to the start.
func (s *Service) pack(ctx context.Context) {
	for actor.Sleep(ctx, packInterval) == nil {
		health.Report(ctx, s.deps.Log, "packing ATXs", db.PackChunks(ctx, s.deps.DB))
	}
}
