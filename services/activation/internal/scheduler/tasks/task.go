package tasks

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errSuperseded means that the result of an attempt is not needed any more.
var errSuperseded = bus.Errorf(bus.Conflict, "task has ended, is late, or has another worker")

// task is a row of the queue, with what is known of its copy.
type task struct {
	id      uint64
	kind    contract.TaskKind
	node    wire.NodeID
	input   []byte
	state   contract.TaskState
	attempt uint32
	worker  string
	// late is set once the deadline has passed.
	late bool

	// targeted is set if the task names its copy. Otherwise it works on the used copy.
	targeted   bool
	location   read.Location
	commitment wire.ATXID
	units      uint32
}

func (t *task) columns() store.Columns {
	return store.Columns{
		"id": &t.id, "kind": &t.kind, "node_id": &t.node, "input": &t.input, "state": &t.state,
		"attempts": &t.attempt, "worker": &t.worker, "late": &t.late, "targeted": &t.targeted,
		"disk": &t.location.Disk, "place": &t.location.Place, "dir": &t.location.Dir,
		"commitment": &t.commitment, "units": &t.units,
	}
}

// lockTask reads a task. In a transaction, it also locks the row.
func lockTask(ctx context.Context, db store.Querier, id uint64) (*task, error) {
	t, err := store.Query[task](ctx, db, statement("lock_task"), id).IntoNamed((*task).columns).OrNil()
	switch {
	case err != nil:
		return nil, err
	case t == nil:
		return nil, errSuperseded
	default:
		return t, nil
	}
}

// isAssignedTo reports whether a worker has the task now.
func (t *task) isAssignedTo(worker string) bool {
	return t.state == contract.TaskStateRunning && t.worker == worker && !t.late
}

// copyArgs returns the arguments with which a statement finds the task's copy.
func (t *task) copyArgs() pgx.StrictNamedArgs { return copyArgs(t.node, t.location) }
