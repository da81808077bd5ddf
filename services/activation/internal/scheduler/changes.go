package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
)

// changesPause is the least time between two comparisons of data with what is requested.
const changesPause = 500 * time.Millisecond

// followChanges has data resized and moved, until ctx ends.
func (s *Scheduler) followChanges(ctx context.Context) {
	// Requests and announcements take effect at once. The interval is for first ATXs, and for silent workers.
	interval := min(max(s.cfg.Network.LayerDuration/5, 10*time.Second), time.Minute)
	for actor.Sleep(ctx, changesPause) == nil {
		requests := s.requests()
		health.Report(ctx, s.deps.Log, "requesting changes of PoST data", s.tasks.Reconcile(ctx, requests))
		_ = s.changes.Sleep(ctx, contract.ScanInterval(interval, len(requests.Held)))
	}
}

func (s *Scheduler) requests() *storage.Requests {
	return &storage.Requests{
		Held:  slices.Collect(maps.Keys(s.deps.Keys.Terms())),
		Units: s.cfg.Units, SupervisedUnits: cmp.Or(s.smesher.DataOptions().Units, s.cfg.Units),
		Supervised: *cmp.Or(s.supervised(), new(wire.NodeID)),
	}
}

// registration returns when one of an identity's registrations closes.
func (s *Scheduler) registration(ctx context.Context, db store.Querier, id wire.NodeID) (time.Time, error) {
	st, err := read.ScheduleOf(ctx, db, id)
	return s.cfg.Schedules.Next(&st).Calendar(&s.cfg.Network).RoundStart(1), err
}
