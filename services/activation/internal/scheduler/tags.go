package scheduler

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
)

func (s *Scheduler) setTags(ctx context.Context, r contract.SetTagsRequest) error {
	if err := tags.Set(r.Tags).Check(); err != nil {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	if s.deps.ClockWrong() {
		return bus.Errorf(bus.Conflict, "the peers contradict this node's clock, so the change would apply to the "+
			"wrong rewards; correct the clock first")
	}
	return s.tags.Set(ctx, r.Nodes, r.Tags, s.deps.Clock.Now())
}

// mirrorTags copies the changes of other replicas and of imports, and repairs the database, until ctx ends.
func (s *Scheduler) mirrorTags(ctx context.Context) {
	for range actor.Every(ctx, contract.RepairInterval(s.cfg.Network.LayerDuration)) {
		health.Report(ctx, s.deps.Log, "copying tags", s.tags.Sync(ctx))
	}
}
