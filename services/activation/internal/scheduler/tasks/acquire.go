package tasks

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxAcquired is the most tasks that one request gets.
const maxAcquired = 256

// Requester is a worker that asks for tasks, with public names in place of its secrets.
type Requester struct {
	Name  string
	Kinds []contract.TaskKind
	Limit int
	Disks []string
	// PlacePrefix begins the places of its disks. It tells a disk from a clone on another worker.
	PlacePrefix string
	// These are as in contract.AcquireRequest.
	WithoutEngine              bool
	Copying, Proving, Checking []string
}

// NewRequester leaves out the kinds and the disks that the worker's role does not allow.
func NewRequester(sender contract.Worker, r *contract.AcquireRequest) *Requester {
	isForbidden := func(kind contract.TaskKind) bool { return !sender.MayTake(kind) }
	worker := &Requester{
		Name: sender.Process(), PlacePrefix: sender.Name + ":",
		Kinds: slices.DeleteFunc(slices.Clone(r.Kinds), isForbidden), Limit: int(min(r.Max, maxAcquired)),
		WithoutEngine: r.WithoutEngine, Copying: r.Copying, Proving: r.Proving,
		Checking: slicesx.Map(r.Checking, func(name *string) string { return Sanitize(*name) }),
	}
	worker.Disks = []string{} // nil would be NULL, which read.Disks takes for all disks
	for _, secret := range r.Disks {
		if secret != "" && sender.HasDisks() {
			worker.Disks = append(worker.Disks, sender.DiskName(secret))
		}
	}
	return worker
}

// AsksFor reports whether the worker takes tasks of a kind.
func (r *Requester) AsksFor(kind contract.TaskKind) bool { return slices.Contains(r.Kinds, kind) }

// TakeMostUrgent assigns tasks of all kinds but PostInit, and returns them with the nearest deadline first. The
// servers take turns with their proofs of work, because each chooses how many it requests.
func (q *Queue) TakeMostUrgent(ctx context.Context, worker *Requester) (tasks []contract.Task, err error) {
	var servers []string
	if worker.AsksFor(contract.K2Pow) {
		if servers, err = store.Query[string](ctx, q.db, statement("k2pow_turns"), worker.Name).All(); err != nil {
			return nil, err
		}
	}
	if len(servers) == 0 {
		return q.takeInTurnOf(ctx, worker, "")
	}
	for _, server := range servers {
		if tasks, err = q.takeInTurnOf(ctx, worker, server); err != nil || len(tasks) > 0 {
			break
		}
	}
	return tasks, err
}

// takeInTurnOf is takeMostUrgent with the proofs of work of only one server.
func (q *Queue) takeInTurnOf(ctx context.Context, worker *Requester, server string) ([]contract.Task, error) {
	args := pgx.StrictNamedArgs{
		"server":       server,
		"worker":       worker.Name,
		"kinds":        worker.Kinds,
		"disks":        worker.Disks,
		"checking":     worker.Checking,
		"place_prefix": worker.PlacePrefix,
		"limit":        worker.Limit,
		"timeout_ms":   q.cfg.WorkerTimeout.Milliseconds(),
	}
	taken, err := store.Query[Assignment](ctx, q.db, statement("select_for_worker")+statement("take"), args).
		IntoNamed((*Assignment).columnsWithCopy).All()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(taken, byDeadline)
	return slicesx.Map(taken, q.HandOut), nil
}

// TakeTargeted assigns a locked task that has its target to a worker. The caller passes the result to Queue.HandOut
// after the commit.
func TakeTargeted(ctx context.Context, tx pgx.Tx, id int64, worker *Requester) (*Assignment, error) {
	args := pgx.StrictNamedArgs{"id": id, "worker": worker.Name}
	taken, err := store.Query[Assignment](ctx, tx, statement("select_with_target")+statement("take"), args).
		IntoNamed((*Assignment).columnsWithCopy).One()
	return &taken, err
}

// HandOut counts an assignment, and returns its task as the worker gets it.
func (q *Queue) HandOut(a *Assignment) contract.Task {
	q.metrics.count(a.task.Kind, eventTaken)
	if a.workerLost {
		q.metrics.count(a.task.Kind, eventLost)
		q.reportWorker(a.task.Kind, errWorkerLost)
	}
	return a.forWorker()
}

// Assignment is the row of a task that goes to a worker.
type Assignment struct {
	task contract.Task
	// workerLost is set if the task was taken from a lost worker.
	workerLost bool
	// deadline and due are nil if the task has none. now is the time of the database.
	deadline, due *time.Time
	now           time.Time
}

func (a *Assignment) columns() store.Columns {
	return store.Columns{
		"id": &a.task.ID, "attempts": &a.task.Attempt, "kind": &a.task.Kind, "node_id": &a.task.Node,
		"input": &a.task.Input, "worker_lost": &a.workerLost, "deadline": &a.deadline, "now": &a.now,
	}
}

func (a *Assignment) columnsWithCopy() store.Columns {
	columns := store.Columns{
		"disk": &a.task.Disk, "place": &a.task.Place, "dir": &a.task.Dir, "deletable": &a.task.Deletable,
		"source_disk": &a.task.SourceDisk, "source_dir": &a.task.SourceDir, "due": &a.due,
		"traceparent": &a.task.Traceparent,
	}
	maps.Copy(columns, a.columns())
	return columns
}

// forWorker returns the task with durations in place of times, because the worker's clock may differ from ours.
func (a *Assignment) forWorker() contract.Task {
	task := a.task
	if a.deadline != nil {
		task.Timeout = uint64(max(1, a.deadline.Sub(a.now).Milliseconds())) // 0 would mean for ever
	}
	if a.due != nil {
		task.Due = uint64(max(0, a.due.Sub(a.now).Milliseconds()))
	}
	return task
}

// byDeadline puts the nearest deadline first, and then the oldest task.
func byDeadline(a, b Assignment) int {
	micros := func(deadline *time.Time) int64 {
		if deadline == nil {
			return math.MaxInt64
		}
		return deadline.UnixMicro()
	}
	return cmp.Or(cmp.Compare(micros(a.deadline), micros(b.deadline)), cmp.Compare(a.task.ID, b.task.ID))
}
