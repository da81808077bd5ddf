package smeshing

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// worker publishes the ATXs of one identity. All its state is in rows, from which it can always be restored.
type worker struct {
	*identity
	stored *progressStore
	backup *backupFile
	status *reporter
	// replan is notified when the next schedule may have become another one.
	replan actor.Signal
}

func (s *Smesher) newWorker(id wire.NodeID, term lease.Term, at *atomic.Pointer[position]) *worker {
	i := &identity{
		Smesher: s, id: id, term: term, lease: guard.LeaseName(id), log: s.deps.Log.With("smesher", id.String()),
	}
	w := &worker{
		identity: i, stored: &progressStore{i}, backup: &backupFile{identity: i},
		status: &reporter{identity: i, position: at},
	}
	w.follow(s.cfg.Schedules.Next(new(schedule.State)))
	return w
}

// run publishes ATXs until ctx ends or the lease is lost.
func (w *worker) run(ctx context.Context, changed *actor.Signal) {
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { w.watchSchedule(ctx, changed) })
	next := w.prepare
	for ctx.Err() == nil {
		err := next(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			next = w.attempt
			continue
		case errors.Is(err, errLost):
			w.log.Warn("identity worker stopped: lease lost", "err", err)
			return
		}
		next = w.handleFailure(ctx, err, next)
	}
}

// handleFailure applies the policy for a failed attempt, and returns what to do next.
func (w *worker) handleFailure(
	ctx context.Context, err error, now func(context.Context) error,
) func(context.Context) error {
	pause := w.nextLayer().Sub(w.now())
	if errors.Is(err, atx.ErrPoetUnstable) {
		pause = w.cfg.RetryInterval
	}
	retry := w.retryAt(pause)
	w.log.Warn("ATX attempt failed; retrying", "err", err)
	w.status.showFailure(ctx, err)
	w.metrics.failures.WithLabelValues(reasonOf(err)).Inc()
	switch {
	case errors.Is(err, errCrash):
		<-ctx.Done()
	case errors.Is(err, atx.ErrPoetUnstable):
		_ = w.deps.Clock.Sleep(ctx, retry)
	case errors.Is(err, errInitialPost):
		if w.resetDone(ctx, w.resetAll(ctx)) {
			return w.prepare
		}
	case isFinal(err) && w.clockConfirmed(): // with a clock that is ahead, a valid registration looks expired
		w.resetDone(ctx, w.reset(ctx))
		_ = w.deps.Clock.Sleep(ctx, w.nextLayer())
	default:
		_ = w.deps.Clock.Sleep(ctx, retry)
	}
	return now
}

// resetDone reports whether a reset succeeded. If not, the rows are unchanged, and the next attempt
// fails in the same way.
func (w *worker) resetDone(ctx context.Context, err error) bool {
	if err != nil && ctx.Err() == nil {
		w.log.Warn("resetting progress failed", "err", err)
		_ = w.deps.Clock.Sleep(ctx, w.nextLayer())
	}
	return err == nil
}

// reset deletes the challenge and the progress for it.
func (w *worker) reset(ctx context.Context) error {
	if err := w.backup.saveChallenge(nil, nil); err != nil {
		return err
	}
	return w.stored.tx(ctx, "reset", func(tx pgx.Tx) error { return w.stored.clear(ctx, tx) })
}

// resetAll deletes the initial PoST proof, too.
func (w *worker) resetAll(ctx context.Context) error {
	if err := w.backup.saveChallenge(nil, nil); err != nil {
		return err
	}
	return w.stored.tx(ctx, "forget", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("delete_initial_post"), w.id); err != nil {
			return err
		}
		return w.stored.clear(ctx, tx)
	})
}
