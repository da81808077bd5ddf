package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// Errors of an attempt besides those of package atx (spec 04 §5.5).
var (
	// errLost: another process holds the identity now.
	errLost = errors.New("identity's lease lost")
	// errInitialPost: the initial PoST proof is not valid any more.
	errInitialPost = errors.New("initial PoST proof is not valid")
	// errInactive: the guard may sign later.
	errInactive = errors.New("the identity does not sign now")
	// errPermanent: retries for this epoch are useless.
	errPermanent = errors.New("no ATX can be published for this epoch")
)

// isFinal reports whether an error ends the work on a challenge.
func isFinal(err error) bool {
	return errors.Is(err, errPermanent) || errors.Is(err, atx.ErrChallengeExpired)
}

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

// errCrash is returned by hooks of tests.
var errCrash = errors.New("crash")

// resetDone reports whether a reset succeeded. If not, the rows are unchanged, and the next attempt
// fails in the same way.
func (w *worker) resetDone(ctx context.Context, err error) bool {
	if err != nil && ctx.Err() == nil {
		w.log.Warn("resetting progress failed", "err", err)
		_ = w.deps.Clock.Sleep(ctx, w.nextLayer())
	}
	return err == nil
}

func (s *Smesher) now() time.Time { return s.deps.Clock.Now() }

func (s *Smesher) nextLayer() time.Time {
	clock, now := s.calendar.Clock, s.now()
	if now.Before(clock.Genesis) {
		return clock.Genesis
	}
	return clock.Start(clock.LayerAt(now) + 1)
}

// pollInterval is how often conditions are checked for which there is no notification.
const pollInterval = 2 * time.Second

// waitSynced must precede each conclusion that the identity or the network has no ATX.
func (w *worker) waitSynced(ctx context.Context) error { return w.waitSync(ctx, w.deps.Synced) }

func (w *worker) waitSync(ctx context.Context, reached func() bool) (err error) {
	for err == nil && !reached() {
		err = w.pauseForSync(ctx)
	}
	return err
}

func (w *worker) pauseForSync(ctx context.Context) error {
	w.status.setStep(ctx, read.StepWaitSync, 0, time.Time{})
	return w.deps.Clock.Sleep(ctx, w.now().Add(pollInterval))
}

// attempt continues from the stored rows to a published ATX (spec 04 §5.5).
func (w *worker) attempt(ctx context.Context) error {
	synced := w.deps.Synced()
	rows, err := w.progress(ctx)
	switch {
	case err != nil:
		return err
	case w.isFuture(rows.latest()):
		return w.rewind(ctx, rows)
	case rows.challenge != nil: // it needs no peers until its ATX is signed
		if err := w.followStored(ctx, rows.challenge, rows); err != nil {
			return err
		}
	case !synced:
		return w.waitSynced(ctx)
	}
	if rows.backedUp != nil {
		if err := w.publish(ctx, rows.backedUp, rows); !isFinal(err) { // the rows may be newer, and valid
			return err
		}
	}
	a, err := w.pending(ctx, rows)
	if err == nil && a == nil {
		a, err = w.complete(ctx, rows)
	}
	if err != nil {
		return err
	}
	return w.publish(ctx, a, rows)
}

// complete returns the next ATX, without its signature.
func (w *worker) complete(ctx context.Context, rows *rows) (_ *localATX, err error) {
	if err := w.inTurn(ctx, "commitment", w.reportCommitment); err != nil {
		return nil, err
	}
	listed := w.deps.Listed()
	if rows.challenge == nil {
		rows.challenge, err = w.challenge(ctx)
	} else {
		err = w.resume(ctx, rows, listed)
	}
	if err != nil {
		return nil, err
	}
	c := rows.challenge
	working, cancel := w.deps.Clock.WithDeadline(ctx, w.times().PublishEnds(c.Publish))
	defer cancel()
	group, working := actor.NewGroup(working)
	defer group.Stop()
	if !listed {
		group.Go(func() error { return w.watchPrevious(working, c) })
	}
	if err = w.advance(working, c, rows); err == nil {
		return w.assemble(ctx, c, rows.nipost)
	}
	if errors.Is(context.Cause(working), context.DeadlineExceeded) {
		return nil, errors.Join(atx.ErrChallengeExpired, err)
	}
	return nil, cmp.Or(context.Cause(working), err)
}

// resume returns why the work on a stored challenge cannot continue.
func (w *worker) resume(ctx context.Context, rows *rows, listed bool) error {
	switch c := rows.challenge; {
	case c.Publish < w.times().EpochAt(w.now()):
		return atx.ErrChallengeExpired
	case len(w.poetNames(rows.registrations)) == 0 && c.Ref == nil && len(w.cfg.Schedules.Usable()) > 0:
		return fmt.Errorf("%w: schedule %s is not configured any more", atx.ErrChallengeExpired, w.schedule().Name)
	case listed:
		return w.checkPrevious(ctx, c)
	}
	return nil
}

// advance does the steps that are missing up to the PoST proof.
func (w *worker) advance(ctx context.Context, c *challenge, rows *rows) error {
	hash := c.hash(w.cfg.Network.ATXVersionAt(c.Publish))
	progress := atx.Progress{ProofChosen: c.Ref != nil, PostDone: rows.nipost != nil}
	for rows.nipost == nil {
		if err := w.backup.saveChallenge(c, rows.registrations); err != nil {
			return err
		}
		progress.Registered = w.registeredAt(c, rows.registrations)
		step, err := w.times().NextStep(c.Publish, w.now(), w.poetNames(rows.registrations), progress)
		if err != nil {
			return err
		}
		switch {
		case len(step.Register) > 0:
			rows.registrations, err = w.register(ctx, c, hash, &step, rows)
			progress.Tried = true
		case len(step.Fetch) > 0:
			if err = w.fetch(ctx, c, hash, rows.registrations); err == nil {
				progress.ProofChosen = true
			}
		default:
			rows.nipost, err = w.prove(ctx, c, rows.initial, step.Abort)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
