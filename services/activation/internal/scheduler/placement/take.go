package placement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// rankIDBits are the low bits of a rank, which have the task's id. The high bits have its registration.
const rankIDBits = 30

// errMustWait means that an initialization cannot start on its disk now. The next update notifies the worker.
var errMustWait = errors.New("the initialization cannot start on its disk")

// Take assigns the most urgent initialization that is placed on a worker's disks; nil if none can start. It assigns one
// at a time, because each occupies an engine or a device that the next one cannot have.
//
// If the worker's engine is busy, Take may instead take it away from a less urgent initialization.
func (p *Placer) Take(ctx context.Context, worker *tasks.Requester) (*contract.Task, error) {
	offer := &offer{Requester: worker, hasEngine: !worker.WithoutEngine, takesNewLabels: true}
	candidates, err := p.mostUrgent(ctx, offer)
	if err != nil {
		return nil, err
	}
	for _, candidate := range candidates {
		task, err := p.take(ctx, worker, candidate)
		if errors.Is(err, errMustWait) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("take initialization: %w", err)
		}
		p.TasksChanged()
		return task, nil
	}
	if worker.WithoutEngine {
		return nil, p.preempt(ctx, worker)
	}
	return nil, nil
}

// preempt requeues a busy worker's least urgent initialization of new labels, if a task with a higher priority waits
// for its engine. An initialization whose disk is proving gives way to any task. The worker learns of it with its next
// heartbeat, and resumes the labels later.
func (p *Placer) preempt(ctx context.Context, worker *tasks.Requester) error {
	leastUrgentFirst, err := store.Query[initialization](ctx, p.db, statement("inits_of_worker"), worker.Name).
		IntoNamed((*initialization).priorityColumns).All()
	if err != nil {
		return err
	}
	isPaused := func(running initialization) bool { return slices.Contains(worker.Proving, running.At.Disk) }
	offer := &offer{Requester: worker, hasEngine: true, takesNewLabels: slices.ContainsFunc(leastUrgentFirst, isPaused)}
	waiting, err := p.firstThatMayStart(ctx, offer)
	if err != nil || waiting == nil || !waiting.needsEngine() {
		return err
	}
	for _, running := range leastUrgentFirst {
		givesWay := waiting.Priority() != farm.PriorityNewLabels || isPaused(running)
		if running.Priority() == farm.PriorityNewLabels && givesWay {
			defer p.TasksChanged()
			return store.Exec(ctx, p.db, tasks.Requeue.Of(statement("select_if_assigned")),
				pgx.StrictNamedArgs{"id": running.Task, "worker": worker.Name})
		}
	}
	return nil
}

func (p *Placer) firstThatMayStart(ctx context.Context, offer *offer) (*initialization, error) {
	candidates, err := p.mostUrgent(ctx, offer)
	if err != nil {
		return nil, err
	}
	for _, candidate := range candidates {
		if _, _, err := p.check(ctx, p.db, candidate); !errors.Is(err, errMustWait) {
			return candidate, err
		}
	}
	return nil, nil
}

// take targets an initialization at its disk, reserves the free space there, and assigns the task to the worker.
func (p *Placer) take(ctx context.Context, worker *tasks.Requester, chosen *initialization) (*contract.Task, error) {
	var taken *tasks.Assignment
	var disk *farm.Disk
	err := store.RetryTx(ctx, p.db, func(tx pgx.Tx) (err error) {
		if err := p.lock(ctx, tx, chosen); err != nil {
			return err
		}
		var request *farm.Request
		if request, disk, err = p.check(ctx, tx, chosen); err != nil {
			return err
		}
		if err := begin(ctx, tx, request, disk, chosen.registration); err != nil {
			return err
		}
		taken, err = tasks.TakeTargeted(ctx, tx, chosen.Task, worker)
		return err
	})
	if err != nil {
		return nil, err
	}
	task := p.queue.HandOut(taken)
	task.WithoutEngine = !chosen.needsEngine()
	task.Input, err = chosen.inputForWorker(&task, disk)
	return &task, err
}

// lock locks an initialization that no worker has. It also keeps the workers of one file system from taking the same
// free space.
func (p *Placer) lock(ctx context.Context, tx pgx.Tx, chosen *initialization) error {
	if err := tasks.LockIdentityOf(ctx, tx, uint64(chosen.Task)); err != nil {
		return err
	}
	timeout := p.queue.WorkerTimeout().Milliseconds()
	isFree, err := store.Query[bool](ctx, tx, statement("lock_free_init"), chosen.Task, timeout).OrZero()
	if err != nil {
		return err
	}
	if !isFree {
		return errMustWait
	}
	return store.Exec(ctx, tx, statement("lock_free_space"), chosen.placed.Disk)
}

// check returns an initialization and its disk as they are now. The error is errMustWait if it may not start there.
func (p *Placer) check(ctx context.Context, q store.Querier, i *initialization) (*farm.Request, *farm.Disk, error) {
	request, err := read.InitRequest(ctx, q, i.Task)
	if err != nil {
		return nil, nil, err
	}
	if request == nil || request.Target.Disk != "" && !keepsTarget(request, i.placed) {
		return nil, nil, errMustWait
	}
	state := &farm.State{Unit: p.unitBytes()}
	if state.Disks, state.Now, err = read.DisksNow(ctx, q); err != nil {
		return nil, nil, err
	}
	if state.Owed, err = read.OwedProofs(ctx, q); err != nil {
		return nil, nil, err
	}
	mayStart := farm.MayStart(state, request, i.placed)
	if !mayStart && p.cfg.Outlook != nil { // the workers that are behind may have only disks that would be late
		if state, err = p.stateFor(ctx, q, []farm.Request{*request}); err != nil {
			return nil, nil, err
		}
		mayStart = farm.MayStart(state, request, i.placed)
	}
	if !mayStart {
		return nil, nil, errMustWait
	}
	return request, farm.DiskAt(state.Disks, i.placed), nil
}

// keepsTarget reports whether a disk is the target of a task. Only package inventory may give up a target.
func keepsTarget(r *farm.Request, disk farm.Location) bool {
	return farm.Location{Disk: r.Target.Disk, Place: r.Target.Place}.Covers(disk)
}

// begin stores that the labels of a locked request go to a disk.
func begin(ctx context.Context, tx pgx.Tx, r *farm.Request, disk *farm.Disk, registration int64) error {
	to := disk.Location()
	switch { // without a directory, the worker chooses a new one
	case r.Target.Disk == to.Disk && r.Target.Place == to.Place:
		to.Dir = r.Target.Dir
	case r.At.Disk == to.Disk:
		to.Dir = r.At.Dir
	}
	var batch pgx.Batch
	batch.Queue(statement("set_init_target"), pgx.StrictNamedArgs{
		"id": r.Task, "disk": to.Disk, "place": to.Place, "dir": to.Dir, "registration": registration,
	})
	batch.Queue(statement("owe_proof"), pgx.StrictNamedArgs{"node_id": r.Node, "worker": disk.Place.Worker})
	batch.Queue(statement("place_new_data"), pgx.StrictNamedArgs{
		"node_id": r.Node, "disk": to.Disk, "place": to.Place, "units": r.Units,
	})
	batch.Queue(statement("reserve_growth"), pgx.StrictNamedArgs{
		"node_id": r.Node, "disk": to.Disk, "place": to.Place, "dir": to.Dir, "units": r.Units,
	})
	return tx.SendBatch(ctx, &batch).Close()
}

// inputForWorker adds to a task's input what is known only once it has a disk: its directory and its rank.
func (i *initialization) inputForWorker(task *contract.Task, disk *farm.Disk) ([]byte, error) {
	var input contract.PostInitInput
	if err := protobuf.Unmarshal(task.Input, &input); err != nil {
		return nil, err
	}
	switch {
	case i.isLeaving:
		input.IsMove = true
		input.Dir = "" // a requested directory is on the disk that the data leaves
	case input.Dir == "" && disk.Has(task.Dir):
		input.Dir = task.Dir // the worker cannot find the directory by itself if its metadata is lost
	}
	// The rank sorts initializations by their registration, and then by their id.
	input.Rank = uint64(i.registration)<<rankIDBits | uint64(i.Task)%(1<<rankIDBits)
	return protobuf.MustMarshal(&input), nil
}
