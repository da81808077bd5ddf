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

// Data is compared with what is requested every changesInterval, or more rarely with many identities. After requests,
// that happens at most every changesPause.
const changesInterval, changesPause = 10 * time.Second, 500 * time.Millisecond

// followChanges has data resized and moved, until ctx ends.
func (s *Scheduler) followChanges(ctx context.Context) {
	for actor.Sleep(ctx, changesPause) == nil {
		requests := s.requests()
		health.Report(ctx, s.deps.Log, "requesting changes of PoST data", s.tasks.Reconcile(ctx, requests))
		_ = s.changes.Sleep(ctx, contract.ScanInterval(changesInterval, len(requests.Held)))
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
