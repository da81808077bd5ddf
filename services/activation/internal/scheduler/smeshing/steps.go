package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// reporter shows operators what an identity does, in the table of steps and in events. Its failures stop no work.
type reporter struct {
	*identity
	// current is shared with the metrics.
	current *atomic.Pointer[currentStep]
	// lastStep is the step that was reported last, even if it could not be stored.
	lastStep read.Step
	// storedRow is the identity's row in the table of steps, or zero if the content of that row is not known.
	storedRow stepRow
}

// currentStep is what a worker does, and for which publish epoch.
type currentStep struct {
	step    read.Step
	publish wire.EpochID
}

// stepRow is a row of the table of steps.
type stepRow struct {
	currentStep
	owner *identity
	// until is in Unix nanoseconds, or 0 for a step without a known end.
	until           int64
	message         string
	usesPostService bool
}

// setStep shows a step towards the ATX of a publish epoch. until is when the step ends, or zero if that is not known.
func (r *reporter) setStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time) {
	r.writeStep(ctx, currentStep{step, publish}, until, "")
}

// setUntimedStep shows a step that has neither a publish epoch nor a known end.
func (r *reporter) setUntimedStep(ctx context.Context, step read.Step) {
	r.writeStep(ctx, currentStep{step: step}, time.Time{}, "")
}

// setBlockedStep shows a step in which the identity is stuck, with the reason.
func (r *reporter) setBlockedStep(ctx context.Context, step read.Step, reason string) {
	r.writeStep(ctx, currentStep{step: step}, time.Time{}, reason)
}

// writeStep shows a step in the metrics, the table of steps and the log, unless the table has it already.
func (r *reporter) writeStep(ctx context.Context, current currentStep, until time.Time, message string) {
	row := stepRow{currentStep: current, owner: r.identity, message: message, usesPostService: r.usesPostService()}
	if !until.IsZero() {
		row.until = until.UnixNano()
	}
	if row == r.storedRow {
		return
	}
	r.current.Store(&current)

	r.storedRow = stepRow{} // after a failure, the next call must write again
	err := r.retryIfHung(ctx, "step", func(ctx context.Context) error {
		_, err := r.stepWriter.Do(ctx, row)
		return err
	})
	if err == nil {
		r.storedRow = row
	} else if ctx.Err() == nil {
		r.log.Warn("storing step of identity failed", "err", err)
	}

	if r.lastStep != current.step {
		r.lastStep = current.step
		r.log.Info("identity step changed", "step", string(current.step), "publish", current.publish, "until", until)
	}
}

// saveSteps stores the steps of many workers in one statement. The batcher requires a result for each.
func (s *Smesher) saveSteps(ctx context.Context, rows []stepRow) ([]struct{}, error) {
	err := store.Exec(ctx, s.deps.DB, statement("save_steps"), pgx.StrictNamedArgs{
		"node_ids":       slicesx.Map(rows, func(r *stepRow) []byte { return r.owner.id[:] }),
		"names":          slicesx.Map(rows, func(r *stepRow) string { return s.deps.Name(r.owner.id) }),
		"steps":          slicesx.Map(rows, func(r *stepRow) string { return string(r.step) }),
		"publish_epochs": slicesx.Map(rows, func(r *stepRow) int64 { return int64(r.publish) }),
		"until":          slicesx.Map(rows, func(r *stepRow) int64 { return r.until }),
		"messages":       slicesx.Map(rows, func(r *stepRow) string { return r.message }),
		"remote":         slicesx.Map(rows, func(r *stepRow) bool { return r.usesPostService }),
		"leases":         slicesx.Map(rows, func(r *stepRow) string { return r.owner.lease }),
		"terms":          slicesx.Map(rows, func(r *stepRow) int64 { return int64(r.owner.term) }),
	})
	return make([]struct{}, len(rows)), err
}

// setMessage shows why the identity does not advance, beside its current step.
func (r *reporter) setMessage(ctx context.Context, reason error) {
	r.storedRow = stepRow{} // the next step must be written, to remove the message
	err := r.retryIfHung(ctx, "message", func(ctx context.Context) error {
		return store.Exec(ctx, r.deps.DB, statement("save_message"), pgx.StrictNamedArgs{
			"node_id":       r.id,
			"name":          r.deps.Name(r.id),
			"step":          string(cmp.Or(r.lastStep, read.StepWaitWindow)),
			"message":       sanitize(reason),
			"message_class": errclass.Of(reason),
			"lease":         r.lease,
			"term":          r.term,
		})
	})
	if err != nil && ctx.Err() == nil {
		r.log.Warn("storing message of identity failed", "err", err)
	}
}

// sanitize turns an error, which may quote any server, into one short line that Postgres accepts.
func sanitize(reason error) string {
	text := fmt.Sprintf("%.500s", reason)
	text = strings.NewReplacer("\x00", "?", "\n", "; ").Replace(text)
	return strings.ToValidUTF8(text, "?")
}

// showFailure shows why an attempt has failed.
func (r *reporter) showFailure(ctx context.Context, err error) {
	switch {
	case !errors.Is(err, errLastATXMissing):
		r.setMessage(ctx, err)
	case r.deps.HasCurrentATXs(): // the peers lack the ATX, too
		r.setBlockedStep(ctx, read.StepChainBroken, err.Error())
	default: // the sync may still bring the ATX
		r.setUntimedStep(ctx, read.StepWaitSync)
	}
}

// showWaitingForWindow shows that the identity waits for the registration window of a plan.
func (r *reporter) showWaitingForWindow(ctx context.Context, plan *atx.Plan) {
	r.setStep(ctx, read.StepWaitWindow, plan.Publish, plan.WaitUntil)
	r.emit(ctx, fmt.Sprintf("%d/%s", plan.Publish, r.schedule().Name), &events.PoetWaitRound{
		Node: r.id, Current: plan.Registration, Publish: plan.Publish,
		Wait: plan.WaitUntil.Sub(r.now()), Until: plan.WaitUntil,
	})
}

// showRegistered shows that the identity is registered, and waits for the end of the round.
func (r *reporter) showRegistered(ctx context.Context, publish wire.EpochID) {
	roundEnd := r.times().RoundEnds(publish)
	alreadyShown := r.lastStep == read.StepWaitPoet
	r.setStep(ctx, read.StepWaitPoet, publish, roundEnd)
	if !alreadyShown {
		r.emit(ctx, fmt.Sprint(publish), &events.PoetWaitProof{
			Node: r.id, Publish: publish, Target: publish + 1, Wait: max(0, roundEnd.Sub(r.now())), Until: roundEnd,
		})
	}
}

// MarkStopped stores that identities wait for an operator.
func (s *Smesher) MarkStopped(ctx context.Context, ids []wire.NodeID) error {
	names := slicesx.Map(ids, func(id *wire.NodeID) string { return s.deps.Name(*id) })
	return store.Exec(ctx, s.deps.DB, statement("mark_stopped"), ids, names, string(read.StepStopped))
}

// currentSteps returns the steps of the running workers.
func (s *Smesher) currentSteps() (steps []currentStep) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, handle := range s.workers {
		if step := handle.step.Load(); step != nil {
			steps = append(steps, *step)
		}
	}
	return steps
}
