package tasks

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// completion stores the end of an attempt: the task's transition, and then what the hook of its kind adds.
type completion struct {
	tx     *reconciliation
	report *finishReport
	task   *task
	// event is how the attempt has ended.
	event event
	// replan is set if the identity's copies have changed in a way that may change its plan.
	replan bool
}

func (c *completion) run(ctx context.Context) (err error) {
	// Every transaction locks the identity before its tasks, so that none deadlocks.
	if err := store.Exec(ctx, c.tx, statement("lock_identity_of_task"), c.report.ID); err != nil {
		return err
	}
	c.task, err = lockTask(ctx, c.tx, c.report.ID)
	if err != nil {
		return err
	}
	if !c.report.mayFinish(c.task) {
		return errSuperseded
	}
	if err := c.applyOutcome(ctx); err != nil {
		return err
	}
	if !c.replan {
		return nil
	}
	return c.tx.replan(ctx, c.task.node)
}

func (c *completion) applyOutcome(ctx context.Context) error {
	if c.report.invalid != nil {
		return c.reject(ctx)
	}
	switch c.report.Outcome {
	case contract.TaskDone:
		return c.complete(ctx)
	case contract.TaskFailed:
		return c.fail(ctx)
	case contract.TaskRetry:
		return c.retry(ctx)
	default:
		return bus.Errorf(bus.BadRequest, "unknown outcome %d", c.report.Outcome)
	}
}

func (c *completion) complete(ctx context.Context) error {
	c.event = eventDone
	c.replan = c.task.targeted // the plan waits for the tasks that it has targeted
	args := pgx.StrictNamedArgs{"result": c.report.Result}
	return c.transition(ctx, statement("complete"), args, specOf(c.task.kind).onComplete)
}

func (c *completion) fail(ctx context.Context) error {
	c.event = eventFailed
	args := c.report.errorArgs()
	return c.transition(ctx, statement("fail"), args, specOf(c.task.kind).onFail)
}

func (c *completion) retry(ctx context.Context) error {
	c.event = eventRetry
	args := c.report.errorArgs()
	args["delay_ms"] = min(boundedCount(c.report.Delay), maxDelay.Milliseconds())
	return c.transition(ctx, statement("retry"), args, specOf(c.task.kind).onRetry)
}

// reject requeues a task after an invalid result, and lets other workers go first.
func (c *completion) reject(ctx context.Context) error {
	c.event = eventInvalid
	if !c.report.isCurrentAttempt(c.task) {
		return nil // an invalid late proof must not disturb the worker that has the task now
	}
	suspect := c.report.workerName
	if c.task.kind.OnDisk() {
		suspect = c.report.diskName // workers that share the disk would return the same result
	}
	args := c.report.errorArgs()
	args["suspect"] = suspect
	return c.transition(ctx, statement("reject"), args, specOf(c.task.kind).onReject)
}

// transition applies a transition to the task, and then runs a hook, which may be nil.
func (c *completion) transition(ctx context.Context, transition string, args pgx.StrictNamedArgs, then hook) error {
	args["id"] = c.task.id
	if err := store.Exec(ctx, c.tx, statement("select_by_id")+transition, args); err != nil {
		return err
	}
	if then == nil {
		return nil
	}
	return then(c, ctx)
}

// senderHasCopy reports whether the report comes from the disk with the task's copy. No other sender may discredit it.
func (c *completion) senderHasCopy() bool {
	return !c.report.remote && c.report.diskName == c.task.location.Disk
}

// errorArgs returns the arguments with which a transition stores why the attempt has failed.
func (r *finishReport) errorArgs() pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"error": sanitize(r.reason()), "error_class": errclass.Named(r.ErrorClass)}
}
