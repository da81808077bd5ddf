package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// submission is the request for a task.
type submission struct {
	kind  contract.TaskKind
	node  wire.NodeID
	input []byte
	// timeout is how long the result is needed; 0 is for ever.
	timeout time.Duration
	// repeatCompleted repeats a task that has completed with the same input.
	repeatCompleted bool
	// phase places an initialization's PoET registrations in the epoch; nil keeps the last phase. See phaseOf.
	phase *int64
	// due is the time until the cycle gap of a proof ends; 0 is none.
	due time.Duration
	// work targets the task at a certain copy; nil is the used copy.
	work *read.Work
}

// submitted is the locked row of a submission, which is new or existed before.
type submitted struct {
	Status
	SameInput       bool
	Deletable, Done uint64
	CreatedAt       time.Time
	// Deadline is nil for a task without one. Now is the time of the database.
	Deadline *time.Time
	Now      time.Time
}

// Submit adds a task, or returns the existing task. timeout is how long its result is needed, 0 for ever. A failed or
// cancelled task is repeated. With repeatCompleted, a completed task is repeated too.
func (q *Queue) Submit(
	ctx context.Context, kind contract.TaskKind, node wire.NodeID, input []byte, timeout time.Duration,
	repeatCompleted bool,
) (Status, error) {
	return q.enqueue(ctx, &submission{
		kind: kind, node: node, input: input, timeout: timeout, repeatCompleted: repeatCompleted,
	})
}

// enqueue stores a submission, and notifies the workers.
func (q *Queue) enqueue(ctx context.Context, s *submission) (Status, error) {
	status, err := q.storeSubmission(ctx, s)
	if err == nil && status.State == contract.TaskStateWaiting {
		q.notifyWorkers(s.kind)
	}
	return status, err
}

// storeSubmission stores a submission in a transaction of its own.
func (q *Queue) storeSubmission(ctx context.Context, s *submission) (Status, error) {
	var status Status
	var storeErr error
	err := store.RetryTx(ctx, q.db, func(tx pgx.Tx) error {
		status, storeErr = s.store(ctx, tx)
		if errors.Is(storeErr, bus.Conflict) {
			return nil // commit, because the running task still gets the newer times
		}
		if storeErr != nil {
			return storeErr
		}
		return s.redirectTrials(ctx, tx, status)
	})
	return status, cmp.Or(err, storeErr)
}

// store makes sure that the task exists, and that it waits unless it is running or already has the requested result.
// The error is Conflict if the task is running with another input.
func (s *submission) store(ctx context.Context, tx pgx.Tx) (Status, error) {
	row, err := s.insertOrLock(ctx, tx)
	if err != nil {
		return Status{}, fmt.Errorf("submit task: %w", err)
	}
	running := row.State == contract.TaskStateRunning
	hasResult := row.State == contract.TaskStateCompleted && row.SameInput && !s.repeatCompleted
	switch {
	case running && !row.SameInput:
		return row.Status, bus.Errorf(bus.Conflict, "%s of identity %s is running with different settings",
			s.kind, s.node)
	case running, hasResult:
		return row.Status, nil
	case row.State == contract.TaskStateWaiting:
		return row.Status, s.updateWaiting(ctx, tx, &row)
	}
	if err := s.resubmit(ctx, tx, &row); err != nil {
		return Status{}, err
	}
	return Status{ID: row.ID, State: contract.TaskStateWaiting}, s.updateWaiting(ctx, tx, &row)
}

func (s *submission) insertOrLock(ctx context.Context, tx pgx.Tx) (submitted, error) {
	args, err := s.inputArgs()
	if err != nil {
		return submitted{}, err
	}
	args["kind"] = s.kind
	args["node_id"] = s.node
	args["key"] = notNull(s.key())
	args["traceparent"] = tracing.Traceparent(ctx)
	args["phase"] = s.phase
	args["timeout_ms"] = s.timeoutMillis()
	args["due_ms"] = s.due.Milliseconds()
	return store.Query[submitted](ctx, tx, statement("insert_or_lock"), args).One()
}

// resubmit makes an ended task wait again. A failed or cancelled task resumes with a new deadline, and a completed task
// that is repeated starts from the beginning. A completed task that only gets another input keeps its age and progress.
func (s *submission) resubmit(ctx context.Context, tx pgx.Tx, row *submitted) error {
	resumes := row.State != contract.TaskStateCompleted
	repeats := !resumes && s.repeatCompleted
	if resumes {
		row.Deadline = s.deadline(row.Now)
	}
	if repeats {
		row.Done = 0
	}
	countsAsNew := resumes || repeats
	if countsAsNew && !specOf(s.kind).keepsAge {
		row.CreatedAt = row.Now
	}
	return store.Exec(ctx, tx, statement("select_by_id")+statement("resubmit"), pgx.StrictNamedArgs{
		"id": row.ID, "deadline": row.Deadline, "created_at": row.CreatedAt, "done": row.Done,
	})
}

// updateWaiting gives a waiting task the submission's input (what to compute) and its work (on which copy).
func (s *submission) updateWaiting(ctx context.Context, tx pgx.Tx, row *submitted) error {
	// set_input also clears the permission to delete labels, which must not carry over from an earlier submission.
	if !row.SameInput || row.Deletable > 0 {
		args, err := s.inputArgs()
		if err != nil {
			return err
		}
		args["id"] = row.ID
		if err := store.Exec(ctx, tx, statement("set_input"), args); err != nil {
			return err
		}
	}
	if s.work == nil { // the submission names no copy, so there is no target to store
		return nil
	}
	return restartWithWork(ctx, tx, int64(row.ID), s.work)
}

// inputArgs returns the input as arguments of a statement. The size and the directory of an initialization also have
// columns of their own, so that tasks can be placed without decoding them.
func (s *submission) inputArgs() (pgx.StrictNamedArgs, error) {
	var options contract.PostInitInput
	if s.kind == contract.PostInit {
		if err := protobuf.Unmarshal(s.input, &options); err != nil {
			return nil, fmt.Errorf("input of task: %w", err)
		}
	}
	return pgx.StrictNamedArgs{"input": notNull(s.input), "units": options.Units, "dir": sanitize(options.Dir)}, nil
}

func (s *submission) key() []byte {
	if keyOf := specOf(s.kind).key; keyOf != nil {
		return keyOf(s)
	}
	return nil
}

// timeoutMillis never rounds a timeout down to 0, which would mean for ever.
func (s *submission) timeoutMillis() int64 {
	if s.timeout <= 0 {
		return 0
	}
	return max(s.timeout.Milliseconds(), 1)
}

func (s *submission) deadline(now time.Time) *time.Time {
	if s.timeout <= 0 {
		return nil
	}
	return new(now.Add(s.timeout))
}

// notNull keeps pgx from storing nil as NULL.
func notNull(value []byte) []byte { return append([]byte{}, value...) }

// setWork changes the target, the source and the permission to delete of an open task. Its worker continues.
func setWork(ctx context.Context, tx pgx.Tx, id int64, work *read.Work) error {
	return store.Exec(ctx, tx, statement("set_work"), pgx.StrictNamedArgs{
		"id":           id,
		"target_disk":  work.Target.Disk,
		"target_place": work.Target.Place,
		"target_dir":   work.Target.Dir,
		"source_disk":  work.Source.Disk,
		"source_dir":   work.Source.Dir,
		"deletable":    work.Deletable,
	})
}

// restartWithWork is like setWork, but takes the task from its worker.
func restartWithWork(ctx context.Context, tx pgx.Tx, id int64, work *read.Work) error {
	if err := setWork(ctx, tx, id, work); err != nil {
		return err
	}
	return store.Exec(ctx, tx, statement("select_by_id")+statement("restart"), pgx.StrictNamedArgs{"id": id})
}
