package smeshing

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// watchSchedules notifies the workers of changes, which any process may have stored, until ctx ends.
func (s *Smesher) watchSchedules(ctx context.Context) {
	var cursor int64
	for len(s.cfg.Schedules.All) > 1 && ctx.Err() == nil {
		readCtx, cancel := context.WithTimeout(ctx, time.Minute)
		ids, next, err := s.schedules.ChangedAfter(readCtx, cursor)
		cancel()
		health.Report(ctx, s.deps.Log, "reading changes of schedules", err)
		cursor = next
		s.notifyChanged(ids)
		_ = actor.Sleep(ctx, s.cfg.Reconcile) // the loop checks ctx
	}
}

func (s *Smesher) notifyChanged(ids []wire.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if handle, ok := s.workers[id]; ok {
			handle.scheduleChanged.Notify()
		}
	}
}

// watchSchedule makes the worker plan again whenever its schedule changes, until ctx ends. It backs up the change at
// once, because the worker may be busy for days.
func (w *worker) watchSchedule(ctx context.Context, changed *actor.Signal) {
	for changed.Sleep(ctx, actor.Never) == nil {
		w.replan.Notify()
		if _, err := w.syncSchedule(ctx); err != nil && ctx.Err() == nil {
			w.log.Warn("backing up schedule of identity failed", "err", err) // its next attempt does it
		}
	}
}

// syncSchedule returns the state of the identity's schedule. The database and the backup both have that state, and
// syncSchedule first updates whichever of them is behind.
func (w *worker) syncSchedule(ctx context.Context) (schedule.State, error) {
	var state schedule.State
	saved, err := w.backup.read()
	if err != nil {
		return state, err
	}
	err = w.throttled(ctx, "schedule", func(ctx context.Context) (err error) {
		if state, err = read.ScheduleOf(ctx, w.deps.DB, w.id); err != nil {
			return err
		}
		if saved.Schedule.IsAheadOf(&state) {
			w.log.Warn("database lacks schedule of identity; restoring it")
			state, err = w.store.mergeSchedule(ctx, &saved.Schedule)
		}
		return err
	})
	if err != nil || state == saved.Schedule {
		return state, err
	}
	return state, w.backup.saveSchedule(&state)
}

// mergeSchedule stores the parts of a state that are newer than the stored state, and returns the result.
func (s *progressStore) mergeSchedule(ctx context.Context, state *schedule.State) (merged schedule.State, err error) {
	err = s.fencedTx(ctx, "schedule", func(tx pgx.Tx) (err error) {
		merged, err = db.MergeScheduleTx(ctx, tx, s.id, state)
		return err
	})
	return merged, err
}

// followNextSchedule switches to the schedule of the identity's next challenge, and returns the state of the schedule.
// If there are several schedules and the operator has chosen none, the node first rebalances its identities among them.
func (w *worker) followNextSchedule(ctx context.Context) (schedule.State, error) {
	configured := w.cfg.Schedules
	state, err := w.syncSchedule(ctx)
	if err != nil {
		return state, err
	}
	// Workers share a rebalancing. The first one may have begun before this identity had its data, and so left it out.
	const maxRebalances = 2
	for range maxRebalances {
		if _, chosenByOperator := configured.Chosen(&state); chosenByOperator || len(configured.Usable()) <= 1 {
			break
		}
		w.rebalance(ctx, w.maxRebalanceAge(&state))
		if state, err = w.syncSchedule(ctx); err != nil {
			return state, err
		}
		if _, hasSchedule := configured.Settled(&state); hasSchedule {
			break
		}
	}
	w.follow(configured.Next(&state))
	return state, nil
}

// maxRebalanceAge returns how old the last rebalancing may be. An identity needs a new one if it has no schedule yet,
// or would skip an epoch on its schedule.
func (w *worker) maxRebalanceAge(state *schedule.State) time.Duration {
	assigned, hasSchedule := w.cfg.Schedules.Settled(state)
	if !hasSchedule {
		return 0
	}
	now := w.now()
	const noPreviousATX = 0
	plan := state.Plan(assigned.Calendar(&w.cfg.Network), now, noPreviousATX)
	if skipsEpoch := plan.Registration > w.calendar.EpochAt(now); skipsEpoch {
		return 0
	}
	return w.cfg.Network.LayerDuration
}

// rebalance divides the identities of each disk among the schedules, unless that was done within maxAge. Workers that
// call it at the same time share one run. If it fails, the identities keep their schedules.
func (w *worker) rebalance(ctx context.Context, maxAge time.Duration) {
	timeoutCtx, cancel := w.deps.Clock.WithDeadline(ctx, w.retryAt(time.Minute))
	defer cancel()
	_, err := w.lastRebalance.Get(timeoutCtx, w.now, maxAge, func(ctx context.Context) (struct{}, error) {
		changes, err := w.schedules.Divide(ctx, slices.Collect(maps.Keys(w.deps.Held())))
		for _, c := range changes {
			w.deps.Log.Info("identities assigned to schedule", "identities", len(c.Nodes), "from", c.From, "to", c.To,
				"publish", c.Publish, "free", schedule.Cost(c.Cost) == schedule.Free)
		}
		return struct{}{}, err
	})
	if err != nil && ctx.Err() == nil {
		w.log.Warn("dividing disks among schedules failed", "err", err)
	}
}

// followScheduleOfChallenge switches to the schedule on which the stored challenge was built. For a challenge that was
// imported from go-spacemesh, no schedule is recorded. It is then inferred from the registrations, and recorded.
func (w *worker) followScheduleOfChallenge(ctx context.Context, progress *progress) (err error) {
	state := progress.schedule
	w.follow(w.cfg.Schedules.Current(&state, progress.challenge.Publish))
	if isRecorded := state.Last.Publish == progress.challenge.Publish; isRecorded {
		return nil
	}
	for _, candidate := range w.cfg.Schedules.All {
		for _, server := range w.deps.PoETs.Of(candidate) {
			if registrationAt(server, progress.registrations) != nil {
				w.follow(candidate)
			}
		}
	}
	w.setLastChallenge(&state, progress.challenge)
	if progress.schedule, err = w.store.mergeSchedule(ctx, &state); err != nil {
		return err
	}
	return w.backup.saveSchedule(&progress.schedule)
}
