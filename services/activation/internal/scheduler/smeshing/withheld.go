package smeshing

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx"
)

// decodeWithheld returns the previous ATX that a challenge carries.
func (w *worker) decodeWithheld(blob []byte) (*localATX, error) {
	decoded, err := atx.Decode(blob, w.cfg.Network.ATXVersions)
	if err != nil {
		return nil, fmt.Errorf("%w: previous ATX: %w", errPermanent, err)
	}
	return &localATX{Publish: decoded.PublishEpoch(), ID: decoded.ID, Blob: blob}, nil
}

// registerOnWithheld builds the next challenge on an ATX that the identity may not sign yet, and registers it. It does
// nothing before the middle of the window. An ATX has its ID without its signature, and a registration cancels no
// identity. So an identity that was halted by a false alarm loses no epoch.
func (w *worker) registerOnWithheld(ctx context.Context, withheld *localATX, progress *progress) error {
	nextSchedule := w.cfg.Schedules.Next(&progress.schedule)
	plan := progress.schedule.Plan(nextSchedule.Calendar(&w.cfg.Network), w.now(), withheld.Publish)
	middleOfWindow := plan.WaitUntil.Add(nextSchedule.GracePeriod / 2)
	if w.now().Before(middleOfWindow) {
		return nil
	}
	hasNextChallenge := progress.challenge != nil && progress.challenge.Publish >= plan.Publish
	if hasNextChallenge {
		return w.registerWhereMissing(ctx, progress)
	}

	previous, err := w.rowToBuildOn(ctx, withheld)
	if err != nil {
		return err
	}
	if previous == nil {
		return nil // signAndSubmit decides what becomes of an ATX that cannot be built on
	}
	w.follow(nextSchedule)
	err = w.throttled(ctx, "challenge", func(ctx context.Context) (err error) {
		progress.challenge, err = w.buildChallenge(ctx, plan.Publish, previous, withheld.Blob, &progress.schedule)
		return err
	})
	if err != nil {
		return err
	}
	progress.registrations = nil
	return w.registerWhereMissing(ctx, progress)
}

// rowToBuildOn returns the row of a withheld ATX. It returns nil if the ATX is invalid, refers to objects that the node
// lacks, or is not the identity's last ATX.
func (w *worker) rowToBuildOn(ctx context.Context, withheld *localATX) (*atx.Row, error) {
	row, err := w.validateATX(ctx, withheld)
	if endsChallenge(err) || errors.Is(err, atx.ErrMissing) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if row == nil { // the ATX is stored already
		if row, err = w.store.lastStoredATX(ctx); err != nil {
			return nil, err
		}
	}
	if row.ID != withheld.ID {
		return nil, nil
	}
	return row, nil
}

// registerWhereMissing registers the stored challenge with the PoETs that lack it, if the window is still open. It
// backs up the challenge before, and the registrations afterwards.
func (w *worker) registerWhereMissing(ctx context.Context, progress *progress) (err error) {
	challenge := progress.challenge
	done := atx.Progress{Registered: w.registeredAt(challenge, progress.registrations)}
	// An error of NextStep means that the window has closed, and the step is then empty.
	step, _ := w.times().NextStep(challenge.Publish, w.now(), w.poetNames(progress.registrations), done)
	if len(step.Register) == 0 {
		return nil
	}
	if err := w.backup.saveScheduleAndChallenge(&progress.schedule, challenge, progress.registrations); err != nil {
		return err
	}
	if progress.registrations, err = w.register(ctx, progress, &step); err != nil {
		return err
	}
	return w.backup.saveChallenge(challenge, progress.registrations)
}
