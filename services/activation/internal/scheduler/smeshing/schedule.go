package smeshing

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// watchSchedules notifies the workers of changes, which any process may have stored, until ctx ends.
func (s *Smesher) watchSchedules(ctx context.Context) {
	var last int64
	for len(s.cfg.Schedules.All) > 1 && ctx.Err() == nil {
		reading, cancel := context.WithTimeout(ctx, time.Minute)
		ids, next, err := s.schedules.ChangedAfter(reading, last)
		cancel()
		if err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("reading changes of schedules failed; retrying", "err", err)
		}
		last = next
		s.notifyChanged(ids)
		_ = actor.Sleep(ctx, s.cfg.Reconcile) // the loop checks ctx
	}
}

func (s *Smesher) notifyChanged(ids []wire.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if r, ok := s.workers[id]; ok {
			r.changed.Notify()
		}
	}
}

// watchSchedule backs up each change at once, because the worker may be busy for days, until ctx ends.
func (w *worker) watchSchedule(ctx context.Context, changed *actor.Signal) {
	for changed.Sleep(ctx, actor.Never) == nil {
		w.replan.Notify()
		if _, err := w.scheduleState(ctx); err != nil && ctx.Err() == nil {
			w.log.Warn("backing up schedule of identity failed", "err", err) // its next attempt does it
		}
	}
}

// scheduleState returns the identity's state, after the database and the backup have given each other what they lack.
func (w *worker) scheduleState(ctx context.Context) (st schedule.State, err error) {
	b, err := w.backup.read()
	if err != nil {
		return st, err
	}
	err = w.inTurn(ctx, "schedule", func(ctx context.Context) (err error) {
		if st, err = read.ScheduleOf(ctx, w.deps.DB, w.id); err != nil || !b.Schedule.IsAheadOf(&st) {
			return err
		}
		w.log.Warn("database lacks schedule of identity; restoring it")
		return w.stored.mergeSchedule(ctx, &b.Schedule, &st)
	})
	if err != nil || st == b.Schedule {
		return st, err
	}
	return st, w.backup.saveSchedule(&st)
}

func (s *progressStore) mergeSchedule(ctx context.Context, st, merged *schedule.State) error {
	return s.tx(ctx, "schedule", func(tx pgx.Tx) (err error) {
		*merged, err = db.MergeScheduleTx(ctx, tx, s.id, st)
		return err
	})
}

// followNext follows the schedule of the identity's next challenge, and returns its state.
func (w *worker) followNext(ctx context.Context) (schedule.State, error) {
	set := w.cfg.Schedules
	st, err := w.scheduleState(ctx)
	// A second time, because the first division may have begun before the identity had its data.
	for tries := 0; err == nil && tries < 2 && len(set.Usable()) > 1; tries++ {
		_, chosen := set.Chosen(&st)
		present, settled := set.Settled(&st)
		if chosen || settled && tries > 0 {
			break
		}
		now := w.now()
		skips := st.Plan(present.Calendar(&w.cfg.Network), now, 0).Registration > w.calendar.EpochAt(now)
		w.divide(ctx, settled && !skips)
		st, err = w.scheduleState(ctx)
	}
	if err == nil {
		w.follow(set.Next(&st))
	}
	return st, err
}

// divide divides the disks once for all identities that need it at the same time. A division of the last layer is
// enough unless the identity is new, or would skip an epoch. Without one it stays where it is.
func (w *worker) divide(ctx context.Context, recentIsEnough bool) {
	var ttl time.Duration
	if recentIsEnough {
		ttl = w.cfg.Network.LayerDuration
	}
	dividing, cancel := w.deps.Clock.WithDeadline(ctx, w.retryAt(time.Minute))
	defer cancel()
	_, err := w.division.Get(dividing, w.now, ttl, func(ctx context.Context) (struct{}, error) {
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

// followStored follows the schedule of a stored challenge.
func (w *worker) followStored(ctx context.Context, c *challenge, rows *rows) error {
	set := w.cfg.Schedules
	st := rows.schedule
	w.follow(set.Present(&st, c.Publish))
	if st.Last.Publish == c.Publish {
		return nil
	}
	// It comes from go-spacemesh, so only its PoETs show its phase.
	for _, s := range set.All {
		for _, server := range w.deps.PoETs.Of(s) {
			if slices.ContainsFunc(rows.registrations, func(r registration) bool { return r.Poet == server.Name() }) {
				w.follow(s)
			}
		}
	}
	w.noteChallenge(&st, c)
	if err := w.stored.mergeSchedule(ctx, &st, &rows.schedule); err != nil {
		return err
	}
	return w.backup.saveSchedule(&rows.schedule)
}
