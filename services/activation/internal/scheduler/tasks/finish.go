package tasks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxDelay bounds how long a worker can keep a task from the others by a retry.
const maxDelay = time.Minute

// finishReport is a FinishRequest with the public names of its sender, and with the outcome of its verification.
type finishReport struct {
	*contract.FinishRequest
	workerName, diskName string
	// remote is set for the post-services of this process.
	remote bool
	// invalid is why the result is rejected; nil if it is valid.
	invalid error
	// These describe the data for which the result was verified.
	verifiedUnits      uint32
	verifiedCommitment wire.ATXID
}

// isCurrentAttempt reports whether the report ends the attempt that is running.
func (r *finishReport) isCurrentAttempt(t *task) bool {
	return t.isAssignedTo(r.workerName) && t.attempt == r.Attempt
}

// mayFinish reports whether the sender may end the task. That usually takes the current attempt. A result about PoST
// data must also come from the disk with that data, or from a post-service.
func (r *finishReport) mayFinish(t *task) bool {
	if r.Outcome != contract.TaskDone || !t.kind.OnDisk() {
		return r.isCurrentAttempt(t)
	}
	hasDisk := r.diskName != "" && r.diskName == t.location.Disk
	if !hasDisk && !r.remote {
		return false
	}
	if specOf(t.kind).acceptsLateResult && !t.targeted {
		return t.state != contract.TaskStateCompleted
	}
	return r.isCurrentAttempt(t)
}

// reason returns why the attempt has no usable result.
func (r *finishReport) reason() string {
	if r.invalid != nil {
		return fmt.Sprintf("worker %s returned an invalid result: %v", r.workerName, r.invalid)
	}
	return r.Text
}

// Finish ends an attempt of a worker. Its result is verified, and stored in the transaction that completes the task.
// After an invalid result the task waits again, and the error is BadRequest.
func (q *Queue) Finish(ctx context.Context, sender contract.Worker, r contract.FinishRequest) error {
	report := &finishReport{FinishRequest: &r, workerName: sender.Process(), diskName: sender.DiskName(r.Disk)}
	if r.Outcome != contract.TaskDone {
		return q.endAttempt(ctx, report)
	}

	// The verification is slow, so it runs outside the transaction. endAttempt checks the sender again.
	t, err := lockTask(ctx, q.db, r.ID)
	if err != nil {
		return err
	}
	if !report.mayFinish(t) {
		return errSuperseded
	}
	err = specOf(t.kind).verify(q, t, r.Result)
	if isWorkersFault(err) {
		report.invalid = err
		return q.rejectResult(ctx, t, report)
	}
	if err != nil {
		return fmt.Errorf("verify result: %w", err)
	}
	report.verifiedUnits = t.units
	report.verifiedCommitment = t.commitment
	return q.endAttempt(ctx, report)
}

func (q *Queue) rejectResult(ctx context.Context, t *task, report *finishReport) error {
	if err := q.endAttempt(ctx, report); err != nil {
		return err
	}
	q.log.Error("invalid result of a worker refused", "kind", t.kind.String(), "smesher", t.node,
		"worker", report.workerName, "disk", report.diskName, "err", report.invalid)
	return bus.Errorf(bus.BadRequest, "result of %s: %v", t.kind, report.invalid)
}

// endAttempt stores a report and its consequences in one reconciliation. It then notifies whoever waits for the task.
func (q *Queue) endAttempt(ctx context.Context, report *finishReport) error {
	var c *completion
	_, err := q.reconcile(ctx, func(tx *reconciliation) error {
		c = &completion{tx: tx, report: report}
		return c.run(ctx)
	})
	if errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest) {
		return err // the worker acts on these replies
	}
	if err != nil {
		return fmt.Errorf("finish task: %w", err)
	}

	kind := c.task.kind
	q.metrics.count(kind, c.event)
	if c.event == eventRetry || c.event == eventInvalid {
		q.notifyWorkers(kind)
	}
	if kind == contract.K2Pow && c.event == eventDone {
		q.notifySolved(c.task, report.Result)
	} else {
		q.notifyWaiters()
	}
	return nil
}
