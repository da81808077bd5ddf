package scheduler

import (
	"cmp"
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Data is compared with what is requested every changesInterval, and at most every changesPause after requests.
const changesInterval, changesPause = 10 * time.Second, 500 * time.Millisecond

// followChanges has the data of this process's identities resized and moved, until ctx ends.
func (s *Scheduler) followChanges(ctx context.Context) {
	tick := time.NewTicker(changesInterval)
	defer tick.Stop()
	for actor.Sleep(ctx, changesPause) == nil {
		if err := s.tasks.Reconcile(ctx, s.requests()); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("requesting changes of PoST data failed; retrying", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		case <-s.changes:
		}
	}
}

func (s *Scheduler) notifyChanges() {
	select {
	case s.changes <- struct{}{}:
	default:
	}
}

func (s *Scheduler) requests() *tasks.Requests {
	held := s.deps.Keys.Terms()
	return &tasks.Requests{
		Held:  func(id wire.NodeID) bool { _, ok := held[id]; return ok },
		Units: s.cfg.Units, SupervisedUnits: cmp.Or(s.smesher.DataOptions().Units, s.cfg.Units),
		Supervised: *cmp.Or(s.supervised(), new(wire.NodeID)), Registration: s.registration,
	}
}

// registration returns when one of an identity's registrations closes.
func (s *Scheduler) registration(ctx context.Context, id wire.NodeID) (time.Time, error) {
	st, err := read.ScheduleOf(ctx, s.deps.DB, id)
	return s.cfg.Schedules.Next(&st).Calendar(&s.cfg.Network).RoundStart(1), err
}

func (s *Scheduler) drainDisk(ctx context.Context, r contract.DrainRequest) (contract.None, error) {
	defer s.notifyChanges()
	return contract.None{}, s.tasks.Drain(ctx, r)
}
