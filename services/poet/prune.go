package poet

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/services/poet/internal/worker"
)

// prune deletes old rounds until ctx ends. It runs beside the sequential work, which must never wait for it. It also
// runs without the lease, because a former leader has the files of the round that it did not finish.
func (s *Service) prune(ctx context.Context, w *worker.Worker) error {
	for range actor.Every(ctx, min(s.schedule.EpochDuration, time.Hour)) {
		health.Report(ctx, s.deps.Log, "deleting old rounds", w.Prune(ctx))
	}
	return nil
}
