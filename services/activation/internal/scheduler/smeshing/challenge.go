package smeshing

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// errEpochUsed means that the identity has had a different challenge for the publish epoch.
var errEpochUsed = errors.New("another challenge was built for this epoch")

// planning is what nextChallenge knows from its earlier tries.
type planning struct {
	// plan has the publish epoch and the window that the last try has chosen.
	plan atx.Plan
	// usedEpoch is a publish epoch to skip, because the identity has had a different challenge for it.
	usedEpoch wire.EpochID
	// waitedEpoch is a publish epoch for which the worker has waited to become ready, and will not wait again.
	waitedEpoch wire.EpochID
	// isRetry is false in the first try, which alone is measured.
	isRetry bool
}

// nextChallenge waits until the registration window opens, and then builds and stores a challenge (spec 04 §5.6). It
// plans again after each wait, because another schedule or a newer ATX changes the plan.
func (w *worker) nextChallenge(ctx context.Context) (*challenge, error) {
	var planning planning
	for {
		state, err := w.followNextSchedule(ctx)
		if err != nil {
			return nil, err
		}
		built, err := w.buildChallengeIfDue(ctx, &planning, &state)
		switch {
		case errors.Is(err, errEpochUsed):
			planning.usedEpoch = planning.plan.Publish
		case err != nil:
			return nil, err
		case built != nil:
			return built, w.backup.saveScheduleAndChallenge(&state, built, nil) // it has no registrations yet
		case planning.plan.Wait:
			if err := w.waitForWindow(ctx, &planning.plan); err != nil {
				return nil, err
			}
		default: // the window is open, but the identity is not ready
			w.waitUntilReady(ctx, planning.plan.Publish)
			planning.waitedEpoch = planning.plan.Publish
		}
		planning.isRetry = true
	}
}

// buildChallengeIfDue plans the next ATX, and builds its challenge. It returns nil if the worker must first wait for
// the window, or to become ready. In either case it leaves the plan in planning.
func (w *worker) buildChallengeIfDue(
	ctx context.Context, planning *planning, state *schedule.State,
) (built *challenge, err error) {
	ready := w.isReadyToRegister(ctx)
	err = w.throttled(ctx, "challenge", func(ctx context.Context) error {
		previous, err := w.store.previousATX(ctx)
		if err != nil {
			return err
		}
		if err := w.checkNotInFuture(previous); err != nil {
			return err
		}
		now := w.now()
		lastUsedEpoch := max(epochOf(previous), planning.usedEpoch)
		plan := state.Plan(w.times(), now, lastUsedEpoch)
		planning.plan = plan
		if !planning.isRetry {
			w.metrics.observeWindow(w.times(), plan, now)
		}
		mustWaitUntilReady := !ready && planning.waitedEpoch != plan.Publish
		if plan.Wait || mustWaitUntilReady {
			return nil
		}
		built, err = w.buildChallenge(ctx, plan.Publish, previous, nil, state) // nil: no ATX is withheld
		return err
	})
	return built, err
}

// buildChallenge builds and stores the challenge for a publish epoch, and records it in state. previous is nil for an
// initial ATX. withheld has the bytes of the previous ATX if that ATX is not published yet.
func (w *worker) buildChallenge(
	ctx context.Context, publish wire.EpochID, previous *atx.Row, withheld []byte, state *schedule.State,
) (*challenge, error) {
	// A PoET accepts one challenge for each round, so the clock should be right. But a node without peers cannot have
	// it confirmed, and would lose the epoch by waiting.
	mayGetConfirmation := !w.deps.Synced() && !w.deps.IsAlone()
	if w.deps.ClockDoubted() && mayGetConfirmation {
		return nil, errClockUnconfirmed
	}
	w.status.setStep(ctx, read.StepRegister, publish, w.times().RoundStart(publish))

	built := &challenge{Publish: publish, Sequence: atx.NextSequence(previous), Withheld: withheld}
	if previous != nil {
		built.Previous = &previous.ID
	} else {
		initial, err := w.validInitialPost(ctx)
		if err != nil {
			return nil, err
		}
		built.Initial = &initial.Post
		built.Commitment = &initial.Commitment
	}
	if err := w.setPositioning(ctx, built, previous, &state.Last); err != nil {
		return nil, err
	}
	return w.store.saveChallenge(ctx, built, state)
}

// setPositioning chooses the positioning ATX, which completes a challenge. last is the identity's last challenge.
func (w *worker) setPositioning(
	ctx context.Context, built *challenge, previous *atx.Row, last *schedule.Challenge,
) error {
	if built.Publish == last.Publish {
		// A challenge that has missed its window may try a later schedule in the same epoch, but only unchanged.
		built.Positioning = last.Positioning
		if built.hash(&w.cfg.Network) != last.Hash {
			return errEpochUsed
		}
		return nil
	}
	highest, err := w.searchPositioningATX(ctx, built.Publish)
	if err != nil {
		return err
	}
	built.Positioning = atx.ChoosePositioning(w.cfg.Network.Genesis.GoldenATX(), highest, previous)
	return nil
}

// saveChallenge stores a challenge, and records it as the identity's last one, in the database and in state. An earlier
// try that timed out during its commit may have stored a challenge already. That one is then kept and returned.
func (s *progressStore) saveChallenge(
	ctx context.Context, built *challenge, state *schedule.State,
) (stored *challenge, err error) {
	newState := *state
	err = s.fencedTx(ctx, "challenge", func(tx pgx.Tx) (err error) {
		if built.Withheld != nil {
			// The new challenge carries the withheld ATX, so it replaces the progress that led to that ATX.
			if err := s.deleteChallenge(ctx, tx); err != nil {
				return err
			}
		}
		if err := s.insertChallenge(ctx, tx, built); err != nil {
			return err
		}
		if stored, err = s.challenge(ctx, tx); err != nil {
			return err
		}
		s.setLastChallenge(&newState, stored)
		newState, err = db.MergeScheduleTx(ctx, tx, s.id, &newState)
		return err
	})
	if err != nil {
		return nil, err
	}
	*state = newState
	return stored, nil
}
