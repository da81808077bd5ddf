package smeshing

import (
	"context"
	"errors"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// isReadyToRegister reports whether the node has the current ATXs, and the identity is not halted. A PoET accepts one
// challenge of an identity for each round, so a halted identity lets the node that may sign for it register first.
func (w *worker) isReadyToRegister(ctx context.Context) bool {
	return w.deps.HasCurrentATXs() && w.signingState(ctx) != signing.Halted
}

// signingState returns the identity's state in the database. It is empty after an error, which the next query reports.
func (w *worker) signingState(ctx context.Context) (state signing.State) {
	_ = w.throttled(ctx, "signing state", func(ctx context.Context) error {
		record, err := guard.Stored(ctx, w.deps.DB, w.id)
		if err == nil {
			state = record.State()
		}
		return err
	})
	return state
}

// waitUntilReady waits for isReadyToRegister, but for at most half of the time that is left to register. After that,
// building on what the node has is better than losing the epoch: a challenge cancels no identity.
func (w *worker) waitUntilReady(ctx context.Context, publish wire.EpochID) {
	now := w.now()
	timeLeft := w.times().RoundStart(publish).Sub(now)
	ctx, cancel := w.deps.Clock.WithDeadline(ctx, now.Add(timeLeft/2))
	defer cancel()
	if err := w.waitForSyncState(ctx, w.deps.HasCurrentATXs); err != nil {
		return
	}
	if !w.isReadyToRegister(ctx) {
		<-ctx.Done() // a halted identity waits the whole time
	}
}

// errReplan ends the wait for a window.
var errReplan = errors.New("the schedule may have changed")

// waitForWindow sleeps until the registration window opens, and gets PoET certificates meanwhile. It returns early, and
// without an error, if the schedule may have changed.
func (w *worker) waitForWindow(ctx context.Context, plan *atx.Plan) error {
	group, waitCtx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Go(func() error {
		select {
		case <-w.replan.C():
			return errReplan // it cancels waitCtx, and so ends the sleep below
		case <-waitCtx.Done():
			return nil
		}
	})
	w.prefetchCertificates(waitCtx, group)
	w.status.showWaitingForWindow(ctx, plan)

	err := w.sharedTimers.Sleep(waitCtx, w.deps.Clock, plan.WaitUntil)
	if errors.Is(err, errReplan) {
		return nil
	}
	if err != nil {
		return err
	}

	// The window is open, so there is no more time for certificates. From here the work is urgent: the registrations
	// of other identities wait for it.
	endUrgentWork := w.urgentWork.Begin()
	defer endUrgentWork()
	group.Stop()
	w.status.setStep(ctx, read.StepRegister, plan.Publish, w.times().RoundStart(plan.Publish))
	return context.Cause(ctx)
}
