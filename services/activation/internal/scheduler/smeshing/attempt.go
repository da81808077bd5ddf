package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
)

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
