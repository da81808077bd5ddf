package smeshing

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// isReady reports whether the node has the ATXs of its peers, and the identity is not halted. A PoET accepts one
// challenge of an identity for each round, so a halted identity lets the node that may sign for it register first.
func (w *worker) isReady(ctx context.Context) bool {
	if !w.deps.Listed() {
		return false
	}
	var halted bool
	_ = w.inTurn(ctx, "signing state", func(ctx context.Context) error { // the next query reports the error
		record, err := guard.Stored(ctx, w.deps.DB, w.id)
		halted = err == nil && record.State() == signing.Halted
		return err
	})
	return !halted
}

// waitReady waits for half of the time that is left to register. After that, building on what the node has is better
// than losing the epoch: a challenge cancels no identity.
func (w *worker) waitReady(ctx context.Context, publish wire.EpochID) {
	now := w.now()
	ctx, cancel := w.deps.Clock.WithDeadline(ctx, now.Add(w.times().RoundStart(publish).Sub(now)/2))
	defer cancel()
	if w.waitSync(ctx, w.deps.Listed) == nil && !w.isReady(ctx) {
		<-ctx.Done()
	}
}

// errReplan ends the wait for a window.
var errReplan = errors.New("the schedule may have changed")

// waitWindow gets certificates while it waits. It returns early if the schedule may have changed.
func (w *worker) waitWindow(ctx context.Context, plan *atx.Plan) error {
	group, certifying := actor.NewGroup(ctx)
	defer group.Stop()
	group.Go(func() error {
		select {
		case <-w.replan.C():
			return errReplan
		case <-certifying.Done():
			return nil
		}
	})
	w.certify(certifying, group)
	w.status.setStep(ctx, read.StepWaitWindow, plan.Publish, plan.WaitUntil)
	w.status.emit(ctx, fmt.Sprintf("%d/%s", plan.Publish, w.schedule().Name), &events.PoetWaitRound{
		Node: w.id, Current: plan.Registration, Publish: plan.Publish,
		Wait: plan.WaitUntil.Sub(w.now()), Until: plan.WaitUntil,
	})
	err := w.sleepers.Sleep(certifying, w.deps.Clock, plan.WaitUntil)
	if errors.Is(err, errReplan) {
		return nil
	}
	if err != nil {
		return err
	}
	defer w.preparing.Begin()()
	group.Stop()
	w.status.setStep(ctx, read.StepRegister, plan.Publish, w.times().RoundStart(plan.Publish))
	return context.Cause(ctx)
}
