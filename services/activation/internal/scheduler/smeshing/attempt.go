package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
)

// attempt continues from the stored progress to a published ATX (spec 04 §5.5). If it must first wait for the sync or
// rewind the progress, it does only that, and the next attempt loads the progress again.
func (w *worker) attempt(ctx context.Context) error {
	synced := w.deps.Synced() // read first, so that the progress includes what the sync has brought
	progress, err := w.loadProgress(ctx)
	if err != nil {
		return err
	}
	switch {
	case w.isAheadOfClock(progress.lastChallengeEpoch()):
		return w.rewind(ctx, progress)
	case progress.challenge != nil: // an existing challenge needs no peers until its ATX is signed
		if err := w.followScheduleOfChallenge(ctx, progress); err != nil {
			return err
		}
	case !synced && !w.knowsLastATX(ctx, progress):
		return w.waitSynced(ctx)
	}

	if progress.unpublishedATX != nil {
		err := w.publish(ctx, progress.unpublishedATX, progress)
		if !endsChallenge(err) {
			return err
		}
		// The backup's ATX is useless, but the progress in the database may be newer, and valid.
	}
	next, err := w.nextATX(ctx, progress)
	if err != nil {
		return err
	}
	return w.publish(ctx, next, progress)
}

// knowsLastATX reports whether the identity can build a challenge without the sync. Only the sync can show that it has
// no ATX, or that a record which was restored lacks one. A challenge on the wrong ATX would use up its PoET round.
func (w *worker) knowsLastATX(ctx context.Context, progress *progress) bool {
	return progress.hasATX && w.signingState(ctx) == signing.Active
}

// nextATX returns the ATX to publish next. A withheld ATX goes first. Otherwise it does the steps that the progress
// lacks, which can take a whole epoch.
func (w *worker) nextATX(ctx context.Context, progress *progress) (*localATX, error) {
	if progress.challenge != nil && progress.challenge.Withheld != nil {
		return w.decodeWithheld(progress.challenge.Withheld)
	}
	if progress.nipost == nil {
		if err := w.completeProgress(ctx, progress); err != nil {
			return nil, err
		}
	}
	return w.assemble(ctx, progress.challenge, progress.nipost)
}

// completeProgress builds a challenge or resumes the stored one, and works on it until progress has the PoST proof.
func (w *worker) completeProgress(ctx context.Context, progress *progress) (err error) {
	if err := w.throttled(ctx, "commitment", w.reportWrongCommitment); err != nil {
		return err
	}
	hasCurrentATXs := w.deps.HasCurrentATXs()
	if progress.challenge == nil {
		progress.challenge, err = w.nextChallenge(ctx)
	} else {
		err = w.checkResumable(ctx, progress, hasCurrentATXs)
	}
	if err != nil {
		return err
	}

	// The work is aborted when the time to publish is over, or when the sync brings a newer ATX of the identity.
	challenge := progress.challenge
	publishEnds := w.times().PublishEnds(challenge.Publish)
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Go(func() error {
		return cmp.Or(w.sharedTimers.Sleep(ctx, w.deps.Clock, publishEnds), context.DeadlineExceeded)
	})
	if !hasCurrentATXs {
		group.Go(func() error { return w.checkPreviousAfterSync(ctx, challenge) })
	}

	err = w.doMissingSteps(ctx, progress)
	if err == nil {
		return nil
	}
	abortReason := context.Cause(ctx)
	if errors.Is(abortReason, context.DeadlineExceeded) {
		return errors.Join(atx.ErrChallengeExpired, err)
	}
	return cmp.Or(abortReason, err)
}

// checkResumable fails if the stored challenge cannot lead to an ATX any more.
func (w *worker) checkResumable(ctx context.Context, progress *progress, hasCurrentATXs bool) error {
	challenge := progress.challenge
	if challenge.Publish < w.currentEpoch() {
		return atx.ErrChallengeExpired
	}
	cannotGetPoetProof := !challenge.hasPoetProof() && len(w.poets(progress.registrations)) == 0
	hasOtherSchedules := len(w.cfg.Schedules.Usable()) > 0
	if cannotGetPoetProof && hasOtherSchedules {
		return fmt.Errorf("%w: schedule %s is no longer configured", atx.ErrChallengeExpired, w.schedule().Name)
	}
	if !hasCurrentATXs {
		return nil // the caller checks the previous ATX after the sync
	}
	return w.checkPrevious(ctx, challenge)
}

// doMissingSteps registers, fetches the PoET proof and makes the PoST proof, and adds the results to progress. Package
// atx decides which step is next, and whether it is too late.
func (w *worker) doMissingSteps(ctx context.Context, progress *progress) error {
	challenge := progress.challenge
	triedToRegister := false
	for progress.nipost == nil {
		if err := w.backup.saveChallenge(challenge, progress.registrations); err != nil {
			return err
		}
		done := atx.Progress{
			Tried:       triedToRegister,
			Registered:  w.registeredAt(challenge, progress.registrations),
			ProofChosen: challenge.hasPoetProof(),
		}
		// A step lists the PoETs to register with or to fetch from. Without any, it is the PoST proof, which ends at
		// Abort.
		step, err := w.times().NextStep(challenge.Publish, w.now(), w.poetNames(progress.registrations), done)
		if err != nil {
			return err
		}
		switch {
		case len(step.Register) > 0:
			progress.registrations, err = w.register(ctx, progress, &step)
			triedToRegister = true
		case len(step.Fetch) > 0:
			err = w.fetchPoetProof(ctx, challenge, progress.registrations)
		default:
			progress.nipost, err = w.makeNIPost(ctx, progress, step.Abort)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
