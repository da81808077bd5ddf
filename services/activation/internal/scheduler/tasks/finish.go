package tasks

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// MaxDelay bounds how long a worker can keep a task from the others by a retry.
const MaxDelay = time.Minute

// Report is the end of an attempt, with the public names of its sender.
type Report struct {
	*contract.FinishRequest
	WorkerName, DiskName string
	// Remote is set for the post-services of this process.
	Remote bool
	// Invalid is why the result is rejected; nil if it is valid.
	Invalid error
}

// IsCurrentAttempt reports whether the report ends the attempt that is running.
func (r *Report) IsCurrentAttempt(t *Task) bool {
	return t.IsAssignedTo(r.WorkerName) && t.Attempt == r.Attempt
}

// MayFinish reports whether the sender may end the task. That usually takes the current attempt. A result about PoST
// data must also come from the disk with that data, or from a post-service.
func (r *Report) MayFinish(t *Task) bool {
	if r.Outcome != contract.TaskDone || !t.Kind.OnDisk() {
		return r.IsCurrentAttempt(t)
	}
	hasDisk := r.DiskName != "" && r.DiskName == t.Location.Disk
	if !hasDisk && !r.Remote {
		return false
	}
	if t.Kind.Traits().AcceptsLateResult && !t.Targeted {
		return t.State != contract.TaskStateCompleted
	}
	return r.IsCurrentAttempt(t)
}

// Reason returns why the attempt has no usable result.
func (r *Report) Reason() string {
	if r.Invalid != nil {
		return fmt.Sprintf("worker %s returned an invalid result: %v", r.WorkerName, r.Invalid)
	}
	return r.Text
}

// End applies a report to its task, and returns the task as it was before. The caller adds what follows from the
// result to the same transaction, and calls Queue.Ended after the commit.
func End(ctx context.Context, tx pgx.Tx, r *Report) (*Task, Event, error) {
	t, err := LockWithIdentity(ctx, tx, r.ID)
	if err != nil {
		return nil, "", err
	}
	if !r.MayFinish(t) {
		return nil, "", ErrSuperseded
	}
	args := pgx.StrictNamedArgs{"id": t.ID, "error": Sanitize(r.Reason()), "error_class": errclass.Named(r.ErrorClass)}
	apply := func(transition Transition) error {
		return store.Exec(ctx, tx, transition.Of(statement("select_by_id")), args)
	}
	switch {
	case r.Invalid != nil && !r.IsCurrentAttempt(t): // a late proof must not disturb the worker that has the task now
		return t, EventInvalid, nil
	case r.Invalid != nil: // other workers go first
		args["suspect"] = r.WorkerName
		if t.Kind.OnDisk() {
			args["suspect"] = r.DiskName // workers that share the disk would return the same result
		}
		return t, EventInvalid, apply(Reject)
	case r.Outcome == contract.TaskDone:
		args = pgx.StrictNamedArgs{"id": t.ID, "result": r.Result}
		return t, EventDone, apply(Complete)
	case r.Outcome == contract.TaskFailed:
		return t, EventFailed, apply(Fail)
	case r.Outcome == contract.TaskRetry:
		args["delay_ms"] = min(BoundedCount(r.Delay), MaxDelay.Milliseconds())
		return t, EventRetry, apply(Retry)
	default:
		return nil, "", bus.Errorf(bus.BadRequest, "unknown outcome %d", r.Outcome)
	}
}

// Ended counts the end of an attempt, and notifies whoever waits for the task.
func (q *Queue) Ended(t *Task, event Event, result []byte) {
	q.Count(t.Kind, event)
	if event == EventDone {
		q.reportWorker(t.Kind, nil)
	}
	if event == EventRetry || event == EventInvalid {
		q.NotifyWorkers(t.Kind)
	}
	if t.Kind == contract.K2Pow && event == EventDone {
		q.notifySolved(t, result)
	} else {
		q.NotifyWaiters()
	}
}
