package storage

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// completion stores the end of an attempt: the task's transition, and then what the hook of its kind adds.
type completion struct {
	tx     *reconciliation
	report *verifiedReport
	task   *tasks.Task
	// event is how the attempt has ended.
	event tasks.Event
	// replan is set if the identity's copies have changed in a way that may change its plan.
	replan bool
}

func (c *completion) run(ctx context.Context) (err error) {
	c.task, c.event, err = tasks.End(ctx, c.tx, &c.report.Report)
	if err != nil {
		return err
	}
	c.replan = c.event == tasks.EventDone && c.task.Targeted // the plan waits for the tasks that it has targeted
	if then := c.hook(); then != nil {
		if err := then(c, ctx); err != nil {
			return err
		}
	}
	if !c.replan {
		return nil
	}
	return c.tx.replan(ctx, c.task.Node)
}

// hook returns what the kind of the task does after the event; nil is nothing.
func (c *completion) hook() hook {
	spec := specOf(c.task.Kind)
	switch {
	case c.event == tasks.EventDone:
		return spec.onComplete
	case c.event == tasks.EventFailed:
		return spec.onFail
	case c.event == tasks.EventRetry:
		return spec.onRetry
	case c.report.IsCurrentAttempt(c.task):
		return spec.onReject
	default:
		return nil
	}
}

// copyArgs returns the arguments with which a statement finds the task's copy.
func (c *completion) copyArgs() pgx.StrictNamedArgs { return copyArgs(c.task.Node, c.task.Location) }

// senderHasCopy reports whether the report comes from the disk with the task's copy. No other sender may discredit it.
func (c *completion) senderHasCopy() bool {
	return !c.report.Remote && c.report.DiskName == c.task.Location.Disk
}
