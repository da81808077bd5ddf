package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Task is a task of the queue, as operators see it.
type Task struct {
	ID    int64
	Kind  contract.TaskKind
	State contract.TaskState
	Node  wire.NodeID
	// Worker is empty unless it runs; Disk is the disk of the identity's data, Units its size.
	Worker, Disk string
	Units        uint32
	// The farm.Placement of an open PostInit. Its zero value means that the task has not been placed yet.
	PlacedDisk, PlacedPlace string
	PlacedUnits             uint32
	Obstacle                farm.Obstacle
	// IsRecovery and MoveTo are as in farm.Request. MovingTo is the disk that has begun to receive the data.
	MoveTo     string
	IsRecovery bool
	// HasSource is set if it copies labels. A move without a source waits, unless it MayCompute.
	HasSource, MayCompute bool
	MovingTo              string
	// Done, Total and PerSecond are in a unit of the kind; 0 is unknown.
	Done, Total uint64
	PerSecond   float64
	Created     time.Time
	// Advanced is when Done last changed. Each of these may be nil.
	Deadline, Heartbeat, Advanced, Ended *time.Time
	Error                                string
	ErrorClass                           errclass.Class
	// Delayed is set while it waits for a retry after a failure.
	Delayed bool
}

// Cancelled reports whether the task ended because it was not needed any more.
func (t *Task) Cancelled() bool { return t.State == contract.TaskStateCancelled }

// RecentTasks reads all open tasks in the order of the queue, then the last ten that ended.
func RecentTasks(ctx context.Context, q store.Querier) ([]Task, error) {
	return store.Query[Task](ctx, q, statement("tasks_recent")+statement("tasks")).All()
}

// TasksOf reads an identity's newest tasks of each kind, the open ones first.
func TasksOf(ctx context.Context, q store.Querier, id wire.NodeID) ([]Task, error) {
	return store.Query[Task](ctx, q, statement("tasks_of")+statement("tasks"), id, contract.TaskKinds()).All()
}

// Worker is a post-worker's last report.
type Worker struct {
	contract.WorkerReport
	Seen time.Time
}

// Workers reads the post-workers that run or were lost, sorted by place.
func Workers(ctx context.Context, q store.Querier) ([]Worker, error) {
	return store.Query[Worker](ctx, q, statement("workers")).Into((*Worker).columns).All()
}

// StoppedWorkers reads the post-workers that were stopped in order, and whose disks no process has reported since.
func StoppedWorkers(ctx context.Context, q store.Querier) ([]Worker, error) {
	return store.Query[Worker](ctx, q, statement("stopped_workers")).Into((*Worker).columns).All()
}

func (w *Worker) columns() []any { return []any{&w.WorkerReport, &w.Seen} }

// Enrollments reads the list of workers and revoked servers, as a JSON object.
func Enrollments(ctx context.Context, q store.Querier) ([]byte, error) {
	return store.Query[[]byte](ctx, q, statement("enrollments")).One()
}
