package smeshing

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// errSpent: the identity had another challenge for the epoch.
var errSpent = errors.New("another challenge was built for this epoch")

// challenge waits until registration opens, chooses what to build on, and stores it (spec 04 §5.6).
func (w *worker) challenge(ctx context.Context) (*challenge, error) {
	var spent, waited wire.EpochID
	for first := true; ; first = false {
		st, err := w.followNext(ctx) // again after waiting: another schedule or a newer ATX changes the plan
		if err != nil {
			return nil, err
		}
		var c *challenge
		var plan atx.Plan
		ready := w.isReady(ctx)
		err = w.inTurn(ctx, "challenge", func(ctx context.Context) error {
			prev, err := w.stored.previous(ctx)
			if err != nil {
				return err
			}
			now := w.now()
			plan = st.Plan(w.times(), now, max(epochOf(prev), spent))
			if first {
				w.metrics.observeWindow(w.times(), plan, now)
			}
			if !plan.Wait && (ready || waited == plan.Publish) {
				c, err = w.build(ctx, plan.Publish, prev, nil, &st)
			}
			return err
		})
		switch {
		case errors.Is(err, errSpent):
			spent = plan.Publish
		case err != nil:
			return nil, err
		case c != nil:
			return c, w.backup.update(func(b *backup) { b.setSchedule(&st); b.setChallenge(c, nil) })
		case !plan.Wait:
			waited = plan.Publish
			w.waitReady(ctx, plan.Publish)
		default:
			if err := w.waitWindow(ctx, &plan); err != nil {
				return nil, err
			}
		}
	}
}

// build stores a challenge, and updates the state of the identity's schedule. withheld has the bytes of prev if that
// is not published; the challenge then replaces the stored progress.
func (w *worker) build(
	ctx context.Context, publish wire.EpochID, prev *atx.Row, withheld []byte, st *schedule.State,
) (*challenge, error) {
	if w.deps.ClockDoubted() && !w.deps.Synced() {
		return nil, errClock
	}
	w.status.setStep(ctx, read.StepRegister, publish, w.times().RoundStart(publish))
	c := &challenge{Publish: publish, Sequence: atx.NextSequence(prev), Withheld: withheld}
	if prev == nil {
		if err := w.initial(ctx, c); err != nil {
			return nil, err
		}
	} else {
		c.Previous = &prev.ID
	}
	if err := w.choosePositioning(ctx, c, prev, &st.Last); err != nil {
		return nil, err
	}
	// A try that timed out during its commit may have stored a challenge, which then is the one to use.
	stored := new(challenge)
	noted := *st
	err := w.stored.tx(ctx, "challenge", func(tx pgx.Tx) (err error) {
		if withheld != nil {
			if err := w.stored.clear(ctx, tx); err != nil {
				return err
			}
		}
		if err := w.stored.insertChallenge(ctx, tx, c); err != nil {
			return err
		}
		if stored, err = w.stored.challenge(ctx, tx); err == nil {
			w.noteChallenge(&noted, stored)
			noted, err = db.MergeScheduleTx(ctx, tx, w.id, &noted)
		}
		return err
	})
	if err == nil {
		*st = noted
	}
	return stored, err
}

// choosePositioning completes a challenge. One that has missed its registration may try a later phase, but only
// unchanged.
func (w *worker) choosePositioning(ctx context.Context, c *challenge, prev *atx.Row, last *schedule.Challenge) error {
	if c.Publish == last.Publish {
		c.Positioning = last.Positioning
		if c.hash(w.cfg.Network.ATXVersionAt(c.Publish)) != last.Hash {
			return errSpent
		}
		return nil
	}
	ends, limited := w.times().SelectionEnds(c.Publish)
	if !limited {
		ends = time.Time{}
	}
	key := searchKey{limit: c.Publish - 1, phase: w.schedule().PhaseShift}
	found, err := w.search.find(ctx, w.Smesher, key, w.id, ends)
	c.Positioning = atx.ChoosePositioning(w.cfg.Network.Genesis.GoldenATX(), found, prev)
	return err
}

// initial adds the initial PoST proof, if it is still valid.
func (w *worker) initial(ctx context.Context, c *challenge) error {
	p, err := w.stored.initialPost(ctx)
	if err != nil {
		return err
	}
	if p == nil || !wire.IsZero(p.Challenge) {
		return errInitialPost
	}
	valid, err := w.checkInitial(ctx, &p.Post, p.Commitment, p.Units)
	if err != nil {
		return err
	}
	if !valid {
		return errInitialPost
	}
	c.Initial = &p.Post
	c.Commitment = &p.Commitment
	return nil
}
