package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// prune deletes old ATX bodies at once and then in intervals, until ctx ends. Replicas may do so concurrently.
func (s *Service) prune(ctx context.Context) {
	epochs := s.cfg.RetainEpochs
	if epochs == 0 {
		return // all bodies are kept
	}
	params := &s.cfg.Network
	for pause := time.Duration(0); actor.Sleep(ctx, pause) == nil; pause = s.cfg.PruneInterval {
		// A clock that is ahead would delete bodies that are still needed.
		now, err := s.gossip.AwaitClock(ctx)
		if err != nil {
			return
		}
		current := params.Epoch(params.Clock().LayerAt(now))
		pruned, err := db.PruneBodies(ctx, s.deps.DB, current, epochs)
		health.Report(ctx, s.deps.Log, "pruning ATX bodies", err)
		if pruned {
			s.deps.Log.Info("ATX bodies pruned", "retained_epochs", epochs)
		}
	}
}
