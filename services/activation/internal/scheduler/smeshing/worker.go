package smeshing

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// worker publishes the ATXs of one identity. Its progress is in the database, so it can be restarted at any time.
type worker struct {
	*identity
	store  *progressStore
	backup *backupFile
	status *reporter
	// replan is notified when the identity's next schedule may have changed.
	replan actor.Signal
}

// newWorker returns a worker that keeps its current step in step, where the metrics read it.
func (s *Smesher) newWorker(id wire.NodeID, term lease.Term, step *atomic.Pointer[currentStep]) *worker {
	owner := &identity{
		Smesher: s,
		id:      id,
		lease:   guard.LeaseName(id),
		term:    term,
		log:     s.deps.Log.With("smesher", id.String()),
	}
	owner.follow(s.cfg.Schedules.Next(new(schedule.State))) // the default, until the stored schedule is read
	return &worker{
		identity: owner,
		store:    &progressStore{owner},
		backup:   &backupFile{identity: owner},
		status:   &reporter{identity: owner, current: step},
	}
}

// run prepares the identity, and then makes one attempt after another, until ctx ends or the lease is lost.
func (w *worker) run(ctx context.Context, scheduleChanged *actor.Signal) {
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { w.watchSchedule(ctx, scheduleChanged) })

	next := w.prepare
	for ctx.Err() == nil {
		err := next(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			next = w.attempt
		case errors.Is(err, errLeaseLost):
			w.log.Warn("identity worker stopped: lease lost", "err", err)
			return
		default:
			if prepareAgain := w.handleFailure(ctx, err); prepareAgain {
				next = w.prepare
			}
		}
	}
}

// handleFailure reports a failure, deletes the progress that it has made useless, and pauses until the retry is due
// (spec 04 §5.5). It returns true if it has deleted the initial PoST proof.
func (w *worker) handleFailure(ctx context.Context, failure error) (prepareAgain bool) {
	pause := w.nextLayer().Sub(w.now())
	if errors.Is(failure, atx.ErrPoetUnstable) {
		pause = w.cfg.RetryInterval
	}
	retryAt := w.retryAt(pause)

	w.log.Warn("ATX attempt failed; retrying", "err", failure)
	w.status.showFailure(ctx, failure)
	w.metrics.failures.WithLabelValues(failureLabel(failure)).Inc()

	switch {
	case errors.Is(failure, errSimulatedCrash):
		<-ctx.Done()
	case errors.Is(failure, atx.ErrPoetUnstable):
		// The PoETs may recover, so the challenge is kept.
	case errors.Is(failure, errInvalidInitialPost):
		if err := w.discardAllProgress(ctx); err != nil {
			w.pauseAfterFailedDiscard(ctx, err)
			return false
		}
		return true
	case endsChallenge(failure) && w.clockConfirmed(): // with a clock that is ahead, a valid challenge looks expired
		if err := w.discardChallenge(ctx); err != nil {
			w.pauseAfterFailedDiscard(ctx, err)
		}
		w.gaveUp.Notify()
		retryAt = w.nextLayer()
	}
	_ = w.deps.Clock.Sleep(ctx, retryAt) // the caller checks ctx
	return false
}

// pauseAfterFailedDiscard logs err and waits for the next layer. The progress is unchanged, so the next attempt fails
// in the same way, and discards it then.
func (w *worker) pauseAfterFailedDiscard(ctx context.Context, err error) {
	if ctx.Err() != nil {
		return
	}
	w.log.Warn("resetting progress failed", "err", err)
	_ = w.deps.Clock.Sleep(ctx, w.nextLayer())
}

// discardChallenge deletes the challenge with its registrations and proofs. The backup goes first, because it would
// restore them.
func (w *worker) discardChallenge(ctx context.Context) error {
	if err := w.backup.deleteChallenge(); err != nil {
		return err
	}
	return w.store.fencedTx(ctx, "reset", func(tx pgx.Tx) error { return w.store.deleteChallenge(ctx, tx) })
}

// discardAllProgress is like discardChallenge, but deletes the initial PoST proof, too.
func (w *worker) discardAllProgress(ctx context.Context) error {
	if err := w.backup.deleteChallenge(); err != nil {
		return err
	}
	return w.store.fencedTx(ctx, "forget", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("delete_initial_post"), w.id); err != nil {
			return err
		}
		return w.store.deleteChallenge(ctx, tx)
	})
}
