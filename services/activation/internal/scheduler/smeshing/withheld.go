package smeshing

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/atx"
)

// registerAhead registers on an ATX that the identity may not sign yet, if half of the window has passed. An ATX has
// its id without its signature, and a registration cancels no identity. So a false alarm costs no epoch.
func (w *worker) registerAhead(ctx context.Context, a *localATX, rows *rows) error {
	next := w.cfg.Schedules.Next(&rows.schedule)
	plan := rows.schedule.Plan(next.Calendar(&w.cfg.Network), w.now(), a.Publish)
	if w.now().Before(plan.WaitUntil.Add(next.GracePeriod / 2)) {
		return nil
	}
	if rows.challenge == nil || rows.challenge.Publish < plan.Publish {
		previous, err := w.check(ctx, a)
		if err == nil && previous == nil {
			previous, err = w.stored.lastATX(ctx)
		}
		if isFinal(err) || errors.Is(err, atx.ErrMissing) || err == nil && previous.ID != a.ID {
			return nil // release decides what becomes of it
		} else if err != nil {
			return err
		}
		w.follow(next)
		if err := w.inTurn(ctx, "challenge", func(ctx context.Context) (err error) {
			rows.challenge, err = w.build(ctx, plan.Publish, previous, a.Blob, &rows.schedule)
			return err
		}); err != nil {
			return err
		}
		rows.registrations = nil
	}
	return w.registerStored(ctx, rows)
}

// registerStored registers the stored challenge with the PoETs that lack it.
func (w *worker) registerStored(ctx context.Context, rows *rows) (err error) {
	c := rows.challenge
	// Its errors are about a registration that has closed.
	step, _ := w.times().NextStep(c.Publish, w.now(), w.poetNames(rows.registrations),
		atx.Progress{Registered: w.registeredAt(c, rows.registrations)})
	if len(step.Register) == 0 {
		return nil
	}
	err = w.backup.update(func(b *backup) { b.setSchedule(&rows.schedule); b.setChallenge(c, rows.registrations) })
	if err != nil {
		return err
	}
	hash := c.hash(w.cfg.Network.ATXVersionAt(c.Publish))
	if rows.registrations, err = w.register(ctx, c, hash, &step, rows); err != nil {
		return err
	}
	return w.backup.saveChallenge(c, rows.registrations)
}
