package tasks

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxAcquired is the most tasks that one request gets.
const maxAcquired = 256

// requester is a worker that asks for tasks, with public names in place of its secrets.
type requester struct {
	name  string
	kinds []contract.TaskKind
	limit int
	disks []string
	// placePrefix begins the places of its disks. It tells a disk from a clone on another worker.
	placePrefix string
	// These are as in contract.AcquireRequest.
	withoutEngine              bool
	copying, proving, checking []string
	// withoutNewLabels leaves out the initializations of the lowest priority.
	withoutNewLabels bool
}

// newRequester leaves out the kinds and the disks that the worker's role does not allow.
func newRequester(sender contract.Worker, r *contract.AcquireRequest) *requester {
	isForbidden := func(kind contract.TaskKind) bool { return !sender.MayTake(kind) }
	worker := &requester{
		name: sender.Process(), placePrefix: sender.Name + ":",
		kinds: slices.DeleteFunc(slices.Clone(r.Kinds), isForbidden), limit: int(min(r.Max, maxAcquired)),
		withoutEngine: r.WithoutEngine, copying: r.Copying, proving: r.Proving,
		checking: slicesx.Map(r.Checking, func(name *string) string { return sanitize(*name) }),
	}
	worker.disks = []string{} // nil would be NULL, which read.Disks takes for all disks
	for _, secret := range r.Disks {
		if secret != "" && sender.HasDisks() {
			worker.disks = append(worker.disks, sender.DiskName(secret))
		}
	}
	return worker
}

func (r *requester) asksFor(kind contract.TaskKind) bool { return slices.Contains(r.kinds, kind) }

func (r *requester) has(disk *read.Disk) bool {
	return slices.Contains(r.disks, disk.Name) && strings.HasPrefix(disk.Place.String(), r.placePrefix)
}

// Acquire assigns tasks to a worker: waiting tasks first, periodic tasks if it would be idle, and initializations last.
// A worker whose engine is busy still gets copies, and a more urgent initialization can preempt a running one.
func (q *Queue) Acquire(
	ctx context.Context, sender contract.Worker, r contract.AcquireRequest,
) (reply contract.AcquireReply, err error) {
	if slices.ContainsFunc(r.Kinds, func(kind contract.TaskKind) bool { return !kind.Known() }) {
		return reply, bus.Errorf(bus.BadRequest, "the request has an unknown task kind")
	}
	worker := newRequester(sender, &r)
	if worker.asksFor(contract.PostInit) || worker.asksFor(contract.PostDelete) {
		if err := q.WithdrawRestored(ctx); err != nil {
			return reply, err
		}
	}
	reply.GPUWorkers = q.cfg.GPUWorkers
	if reply.Tasks, err = q.assign(ctx, worker); err != nil {
		return reply, err
	}
	return reply, q.describeSources(ctx, worker, reply.Tasks)
}

func (q *Queue) assign(ctx context.Context, worker *requester) ([]contract.Task, error) {
	tasks, err := q.takeMostUrgent(ctx, worker)
	if err != nil {
		return nil, err
	}
	// Periodic tasks and initializations need a free slot and a disk.
	if len(tasks) == worker.limit || len(worker.disks) == 0 {
		return tasks, nil
	}

	if len(tasks) == 0 {
		submitted, err := q.submitPeriodic(ctx, worker)
		if err != nil {
			return nil, err
		}
		if submitted {
			return q.takeMostUrgent(ctx, worker)
		}
	}

	if !worker.asksFor(contract.PostInit) {
		return tasks, nil
	}
	inits, err := q.acquireInits(ctx, worker, worker.limit-len(tasks))
	if err == nil && len(inits) == 0 && worker.withoutEngine {
		err = q.preemptInit(ctx, worker)
	}
	return append(tasks, inits...), err
}

// submitPeriodic submits the due tasks of the first periodic kind that a worker asks for.
func (q *Queue) submitPeriodic(ctx context.Context, worker *requester) (submitted bool, _ error) {
	for _, kind := range contract.TaskKinds() {
		if submitDue := specOf(kind).submitDue; submitDue != nil && worker.asksFor(kind) {
			return submitDue(q, ctx, worker)
		}
	}
	return false, nil
}

// takeMostUrgent assigns tasks of all kinds but PostInit, and returns them with the nearest deadline first. The
// servers take turns with their proofs of work, because each chooses how many it requests.
func (q *Queue) takeMostUrgent(ctx context.Context, worker *requester) (tasks []contract.Task, err error) {
	var servers []string
	if worker.asksFor(contract.K2Pow) {
		if servers, err = store.Query[string](ctx, q.db, statement("k2pow_turns"), worker.name).All(); err != nil {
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
func (q *Queue) takeInTurnOf(ctx context.Context, worker *requester, server string) ([]contract.Task, error) {
	args := pgx.StrictNamedArgs{
		"server":       server,
		"worker":       worker.name,
		"kinds":        kindNames(worker.kinds...),
		"disks":        worker.disks,
		"checking":     worker.checking,
		"place_prefix": worker.placePrefix,
		"limit":        worker.limit,
		"timeout_ms":   q.cfg.WorkerTimeout.Milliseconds(),
	}
	taken, err := store.Query[assignment](ctx, q.db, statement("select_for_worker")+statement("take"), args).
		IntoNamed((*assignment).columnsWithCopy).All()
	if err != nil {
		return nil, err
	}
	q.metrics.countTaken(taken...)
	slices.SortFunc(taken, byDeadline)
	return slicesx.Map(taken, (*assignment).forWorker), nil
}

// assignment is the row of a task that goes to a worker.
type assignment struct {
	task contract.Task
	// workerLost is set if the task was taken from a lost worker.
	workerLost bool
	// deadline and due are nil if the task has none. now is the time of the database.
	deadline, due *time.Time
	now           time.Time
}

func (a *assignment) columns() store.Columns {
	return store.Columns{
		"id": &a.task.ID, "attempts": &a.task.Attempt, "kind": &a.task.Kind, "node_id": &a.task.Node,
		"input": &a.task.Input, "worker_lost": &a.workerLost, "deadline": &a.deadline, "now": &a.now,
	}
}

func (a *assignment) columnsWithCopy() store.Columns {
	columns := store.Columns{
		"disk": &a.task.Disk, "place": &a.task.Place, "dir": &a.task.Dir, "deletable": &a.task.Deletable,
		"source_disk": &a.task.SourceDisk, "source_dir": &a.task.SourceDir, "due": &a.due,
		"traceparent": &a.task.Traceparent,
	}
	maps.Copy(columns, a.columns())
	return columns
}

// forWorker returns the task with durations in place of times, because the worker's clock may differ from ours.
func (a *assignment) forWorker() contract.Task {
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
func byDeadline(a, b assignment) int {
	micros := func(deadline *time.Time) int64 {
		if deadline == nil {
			return math.MaxInt64
		}
		return deadline.UnixMicro()
	}
	return cmp.Or(cmp.Compare(micros(a.deadline), micros(b.deadline)), cmp.Compare(a.task.ID, b.task.ID))
}
