package tasks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// rankIDBits are the low bits of a rank, which have the task's id. The high bits have its registration.
	rankIDBits = 30
	// maxRaces is how often a request tries another task when other workers were faster.
	maxRaces = 16
)

// errRaceLost means that another worker took a task first, or that its plan changed after it was chosen.
var errRaceLost = errors.New("the initialization is no longer available to this disk")

// acquireInits assigns initializations to a worker one by one, because each takes space that the next cannot have.
func (q *Queue) acquireInits(ctx context.Context, worker *requester, limit int) ([]contract.Task, error) {
	var tasks []contract.Task
	racesLost := 0
	began := time.Now()
	for len(tasks) < limit && racesLost < maxRaces && hasTimeForMore(ctx, began) {
		next, err := q.mostUrgentInit(ctx, worker)
		if err != nil || next == nil {
			return tasks, err
		}
		task, err := q.takeInit(ctx, worker, next)
		switch {
		case errors.Is(err, errRaceLost):
			racesLost++
		case err != nil:
			return tasks, fmt.Errorf("take initialization: %w", err)
		default:
			tasks = append(tasks, task)
		}
	}
	return tasks, nil
}

// hasTimeForMore reports whether a request has used less than a quarter of its time. One choice may need the forecasts
// of all workers, and a late reply would lose the tasks that are assigned already. The worker asks again at once.
func hasTimeForMore(ctx context.Context, began time.Time) bool {
	deadline, isLimited := ctx.Deadline()
	return !isLimited || time.Since(began) < deadline.Sub(began)/4
}

// preemptInit requeues a busy worker's least urgent initialization of new labels, if a task with a higher priority
// waits for its engine. An initialization whose disk is proving gives way to any task. The worker learns of it with its
// next heartbeat, and resumes the labels later.
func (q *Queue) preemptInit(ctx context.Context, worker *requester) error {
	leastUrgentFirst, err := store.Query[initialization](ctx, q.db, statement("inits_of_worker"), worker.name).
		IntoNamed((*initialization).priorityColumns).All()
	if err != nil {
		return err
	}
	isPaused := func(running initialization) bool { return slices.Contains(worker.proving, running.At.Disk) }
	withEngine := *worker
	withEngine.withoutEngine = false
	withEngine.withoutNewLabels = !slices.ContainsFunc(leastUrgentFirst, isPaused)
	waiting, err := q.mostUrgentInit(ctx, &withEngine)
	if err != nil || waiting == nil || !waiting.needsEngine() {
		return err
	}
	for _, running := range leastUrgentFirst {
		givesWay := waiting.priority() != priorityNewLabels || isPaused(running)
		if running.priority() == priorityNewLabels && givesWay {
			return store.Exec(ctx, q.db, statement("select_if_assigned")+statement("requeue"),
				pgx.StrictNamedArgs{"id": running.id, "worker": worker.name})
		}
	}
	return nil
}

// takeInit binds an initialization to the disk that was chosen for it, and assigns it to the worker.
func (q *Queue) takeInit(ctx context.Context, worker *requester, chosen *initialization) (contract.Task, error) {
	var taken assignment
	err := store.RetryTx(ctx, q.db, func(tx pgx.Tx) (err error) {
		if err := q.bindToDisk(ctx, tx, chosen); err != nil {
			return err
		}
		args := pgx.StrictNamedArgs{"id": chosen.id, "worker": worker.name}
		taken, err = store.Query[assignment](ctx, tx, statement("select_with_target")+statement("take"), args).
			IntoNamed((*assignment).columnsWithCopy).One()
		return err
	})
	if err != nil {
		return contract.Task{}, err
	}
	q.metrics.countTaken(taken)
	task := taken.forWorker()
	task.WithoutEngine = !chosen.needsEngine()
	task.Input, err = chosen.inputForWorker(&task)
	return task, err
}

// lockedInit is an initialization as it is now. It was chosen without a lock, and may have changed since.
type lockedInit struct {
	NodeID wire.NodeID
	Units  uint32
	// The target is empty if the task has none yet.
	TargetDisk, TargetPlace, TargetDir string
	// The home is where the identity's data is; empty for new data.
	HomeDisk, HomeDir string
	IsLeaving         bool
}

// bindToDisk locks an initialization, targets it at its chosen disk, and reserves the free space there.
func (q *Queue) bindToDisk(ctx context.Context, tx pgx.Tx, chosen *initialization) error {
	if err := store.Exec(ctx, tx, statement("lock_identity_of_task"), chosen.id); err != nil {
		return err
	}
	locked, free, err := store.Query[lockedInit](ctx, tx, statement("lock_free_init"), chosen.id,
		q.cfg.WorkerTimeout.Milliseconds()).Find()
	if err != nil {
		return err
	}
	to := chosen.disk.Location()
	if !free || !locked.mayWriteTo(to) {
		return errRaceLost
	}
	if err := q.lockSharedSpace(ctx, tx, chosen.disk); err != nil {
		return err
	}
	to.Dir = locked.dirOn(to)

	var batch pgx.Batch
	batch.Queue(statement("set_init_target"), pgx.StrictNamedArgs{
		"id": chosen.id, "disk": to.Disk, "place": to.Place, "dir": to.Dir, "registration": chosen.registration,
	})
	batch.Queue(statement("owe_proof"), pgx.StrictNamedArgs{
		"node_id": locked.NodeID, "worker": chosen.disk.Place.Worker,
	})
	batch.Queue(statement("place_new_data"), pgx.StrictNamedArgs{
		"node_id": locked.NodeID, "disk": to.Disk, "place": to.Place, "units": locked.Units,
	})
	batch.Queue(statement("reserve_growth"), pgx.StrictNamedArgs{
		"node_id": locked.NodeID, "disk": to.Disk, "place": to.Place, "dir": to.Dir, "units": locked.Units,
	})
	return tx.SendBatch(ctx, &batch).Close()
}

// lockSharedSpace keeps the workers of one file system from taking the same free space. The error is errRaceLost if the
// free space of the disk has shrunk since it was chosen.
func (q *Queue) lockSharedSpace(ctx context.Context, tx pgx.Tx, chosen *read.Disk) error {
	if !chosen.SharesSpace {
		return nil
	}
	if err := store.Exec(ctx, tx, statement("lock_file_system"), chosen.Status.FileSystem); err != nil {
		return err
	}
	disks, err := read.Disks(ctx, tx, []string{chosen.Name})
	if err != nil {
		return err
	}
	if now := read.DiskAt(disks, chosen.Location()); now == nil || now.SharedUnits > chosen.SharedUnits {
		return errRaceLost
	}
	return nil
}

// mayWriteTo reports whether the labels may go to a disk. A task with a target must keep it. Otherwise data stays on
// its home, unless it is new or is leaving that home.
func (l *lockedInit) mayWriteTo(disk read.Location) bool {
	if l.TargetDisk != "" {
		return read.Location{Disk: l.TargetDisk, Place: l.TargetPlace}.Covers(disk)
	}
	mayGoAnywhere := l.HomeDisk == "" || l.IsLeaving
	return mayGoAnywhere || l.HomeDisk == disk.Disk
}

// dirOn returns the directory in which the task continues on a disk; empty if the worker chooses a new directory.
func (l *lockedInit) dirOn(disk read.Location) string {
	switch {
	case l.TargetDisk == disk.Disk && l.TargetPlace == disk.Place:
		return l.TargetDir
	case l.HomeDisk == disk.Disk:
		return l.HomeDir
	default:
		return ""
	}
}

// inputForWorker adds to a task's input what is known only once it has a disk: its directory and its rank.
func (i *initialization) inputForWorker(task *contract.Task) ([]byte, error) {
	var input contract.PostInitInput
	if err := protobuf.Unmarshal(task.Input, &input); err != nil {
		return nil, err
	}
	switch {
	case i.isLeaving:
		input.IsMove = true
		input.Dir = "" // a requested directory is on the disk that the data leaves
	case input.Dir == "" && i.disk.Has(task.Dir):
		input.Dir = task.Dir // the worker cannot find the directory by itself if its metadata is lost
	}
	// The rank sorts initializations by their registration, and then by their id.
	input.Rank = uint64(i.registration)<<rankIDBits | i.id%(1<<rankIDBits)
	return protobuf.MustMarshal(&input), nil
}
