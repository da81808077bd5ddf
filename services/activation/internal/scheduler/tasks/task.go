package tasks

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrSuperseded means that the result of an attempt is not needed any more.
var ErrSuperseded = bus.Errorf(bus.Conflict, "task has ended, is late, or has another worker")

// ErrNoDisks refuses a call that concerns disks.
var ErrNoDisks = bus.Errorf(bus.Forbidden, "only storage workers have disks")

// Task is a row of the queue, with what is known of its copy.
type Task struct {
	ID      uint64
	Kind    contract.TaskKind
	Node    wire.NodeID
	Input   []byte
	State   contract.TaskState
	Attempt uint32
	Worker  string
	// Late is set once the deadline has passed.
	Late bool

	// Targeted is set if the task names its copy. Otherwise it works on the used copy.
	Targeted   bool
	Location   farm.Location
	Commitment wire.ATXID
	Units      uint32
}

func (t *Task) columns() store.Columns {
	return store.Columns{
		"id": &t.ID, "kind": &t.Kind, "node_id": &t.Node, "input": &t.Input, "state": &t.State,
		"attempts": &t.Attempt, "worker": &t.Worker, "late": &t.Late, "targeted": &t.Targeted,
		"disk": &t.Location.Disk, "place": &t.Location.Place, "dir": &t.Location.Dir,
		"commitment": &t.Commitment, "units": &t.Units,
	}
}

// Lock reads a task. In a transaction, it also locks the row.
func Lock(ctx context.Context, db store.Querier, id uint64) (*Task, error) {
	t, err := store.Query[Task](ctx, db, statement("lock_task"), id).IntoNamed((*Task).columns).OrNil()
	switch {
	case err != nil:
		return nil, err
	case t == nil:
		return nil, ErrSuperseded
	default:
		return t, nil
	}
}

// LockIdentityOf locks the identity of a task. Every transaction does that before it locks tasks, so none deadlocks.
func LockIdentityOf(ctx context.Context, tx pgx.Tx, id uint64) error {
	return store.Exec(ctx, tx, statement("lock_identity_of_task"), id)
}

// LockWithIdentity locks a task after its identity, and returns it.
func LockWithIdentity(ctx context.Context, tx pgx.Tx, id uint64) (*Task, error) {
	if err := LockIdentityOf(ctx, tx, id); err != nil {
		return nil, err
	}
	return Lock(ctx, tx, id)
}

// IsAssignedTo reports whether a worker has the task now.
func (t *Task) IsAssignedTo(worker string) bool {
	return t.State == contract.TaskStateRunning && t.Worker == worker && !t.Late
}
