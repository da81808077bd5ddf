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
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Submission is the request for a task.
type Submission struct {
	Kind  contract.TaskKind
	Node  wire.NodeID
	Input []byte
	// Key tells the tasks of one kind and identity apart.
	Key []byte
	// Timeout is how long the result is needed; 0 is for ever.
	Timeout time.Duration
	// RepeatCompleted repeats a task that has completed with the same input.
	RepeatCompleted bool
	// Phase places an initialization's PoET registrations in the epoch; nil keeps the last phase.
	Phase *int64
	// Due is the time until the cycle gap of a proof ends; 0 is none.
	Due time.Duration
	// Work targets the task at a certain copy; nil is the used copy.
	Work *farm.Work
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

// StoreSubmission stores a submission in a transaction of its own. It notifies nobody.
func (q *Queue) StoreSubmission(ctx context.Context, s *Submission) (Status, error) {
	var status Status
	var storeErr error
	err := store.RetryTx(ctx, q.db, func(tx pgx.Tx) error {
		status, storeErr = s.Store(ctx, tx)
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

// Store makes sure that the task exists, and that it waits unless it is running or already has the requested result.
// The error is Conflict if the task is running with another input.
func (s *Submission) Store(ctx context.Context, tx pgx.Tx) (Status, error) {
	row, err := s.insertOrLock(ctx, tx)
	if err != nil {
		return Status{}, fmt.Errorf("submit task: %w", err)
	}
	running := row.State == contract.TaskStateRunning
	hasResult := row.State == contract.TaskStateCompleted && row.SameInput && !s.RepeatCompleted
	switch {
	case running && !row.SameInput:
		return row.Status, bus.Errorf(bus.Conflict, "%s of identity %s is running with different settings",
			s.Kind, s.Node)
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

func (s *Submission) insertOrLock(ctx context.Context, tx pgx.Tx) (submitted, error) {
	args, err := s.inputArgs()
	if err != nil {
		return submitted{}, err
	}
	args["kind"] = s.Kind
	args["node_id"] = s.Node
	args["key"] = notNull(s.Key)
	args["traceparent"] = tracing.Traceparent(ctx)
	args["phase"] = s.Phase
	args["timeout_ms"] = s.timeoutMillis()
	args["due_ms"] = s.Due.Milliseconds()
	return store.Query[submitted](ctx, tx, statement("insert_or_lock"), args).One()
}

// resubmit makes an ended task wait again. A failed or cancelled task resumes with a new deadline, and a completed task
// that is repeated starts from the beginning. A completed task that only gets another input keeps its age and progress.
func (s *Submission) resubmit(ctx context.Context, tx pgx.Tx, row *submitted) error {
	resumes := row.State != contract.TaskStateCompleted
	repeats := !resumes && s.RepeatCompleted
	if resumes {
		row.Deadline = s.deadline(row.Now)
	}
	if repeats {
		row.Done = 0
	}
	countsAsNew := resumes || repeats
	if countsAsNew && !s.Kind.Traits().KeepsAge {
		row.CreatedAt = row.Now
	}
	return store.Exec(ctx, tx, statement("select_by_id")+statement("resubmit"), pgx.StrictNamedArgs{
		"id": row.ID, "deadline": row.Deadline, "created_at": row.CreatedAt, "done": row.Done,
	})
}

// updateWaiting gives a waiting task the submission's input (what to compute) and its work (on which copy).
func (s *Submission) updateWaiting(ctx context.Context, tx pgx.Tx, row *submitted) error {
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
	if s.Work == nil { // the submission names no copy, so there is no target to store
		return nil
	}
	return RestartWithWork(ctx, tx, int64(row.ID), s.Work)
}

// inputArgs returns the input as arguments of a statement. The size and the directory of an initialization also have
// columns of their own, so that tasks can be placed without decoding them.
func (s *Submission) inputArgs() (pgx.StrictNamedArgs, error) {
	var options contract.PostInitInput
	if s.Kind == contract.PostInit {
		if err := protobuf.Unmarshal(s.Input, &options); err != nil {
			return nil, fmt.Errorf("input of task: %w", err)
		}
	}
	return pgx.StrictNamedArgs{"input": notNull(s.Input), "units": options.Units, "dir": Sanitize(options.Dir)}, nil
}

// timeoutMillis never rounds a timeout down to 0, which would mean for ever.
func (s *Submission) timeoutMillis() int64 {
	if s.Timeout <= 0 {
		return 0
	}
	return max(s.Timeout.Milliseconds(), 1)
}

func (s *Submission) deadline(now time.Time) *time.Time {
	if s.Timeout <= 0 {
		return nil
	}
	return new(now.Add(s.Timeout))
}

// notNull keeps pgx from storing nil as NULL.
func notNull(value []byte) []byte { return append([]byte{}, value...) }

// SetWork changes the target, the source and the permission to delete of an open task. Its worker continues.
func SetWork(ctx context.Context, tx pgx.Tx, id int64, work *farm.Work) error {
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

// RestartWithWork is like SetWork, but takes the task from its worker.
func RestartWithWork(ctx context.Context, tx pgx.Tx, id int64, work *farm.Work) error {
	if err := SetWork(ctx, tx, id, work); err != nil {
		return err
	}
	return store.Exec(ctx, tx, statement("select_by_id")+statement("restart"), pgx.StrictNamedArgs{"id": id})
}

// redirectTrials gives the challenge of an ATX to the trials that have begun before it was known.
func (s *Submission) redirectTrials(ctx context.Context, tx pgx.Tx, proof Status) error {
	if s.Kind != contract.PostProve {
		return nil
	}
	return store.Exec(ctx, tx, statement("select_outdated_trials")+statement("replace"),
		pgx.StrictNamedArgs{"proof_id": proof.ID})
}
