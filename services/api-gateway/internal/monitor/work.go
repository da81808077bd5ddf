package monitor

import (
	"cmp"
	"encoding/hex"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/post"
)

// The states of open tasks in the API.
const (
	waiting = "waiting"
	running = "running"
)

// Work returns the node's work with a page of its queue, and a page of its copies.
func (v *FarmView) Work(offset uint32) *pb.Work {
	return &pb.Work{
		Queue:              Window(v.queue, offset, PageSize),
		Running:            v.work.Running,
		Waiting:            v.work.Waiting,
		Late:               v.work.Late,
		Ended:              v.work.Ended,
		Workers:            v.work.Workers,
		Disks:              v.work.Disks,
		StorageWorkers:     v.work.StorageWorkers,
		LabelsToInitialize: v.work.LabelsToInitialize,
		K2Pow:              v.work.K2Pow,
		Copies:             Window(v.copies, offset, PageSize),
		TotalCopies:        uint32(len(v.copies)),
	}
}

// addWork describes the tasks with their forecasts, and the workers. The queue begins with the tasks that risk rewards,
// followed by the running tasks.
func (v *FarmView) addWork() {
	rows := v.rows
	tasks := slicesx.Map(rows.tasks, v.describeTask)
	v.forecastTasks(tasks)
	lateProofsByDisk := make(map[string]uint32)
	for i, task := range tasks {
		row := &rows.tasks[i]
		if task.Ended != nil {
			v.work.Ended = append(v.work.Ended, task)
			continue
		}
		v.addToQueue(task)
		if row.Kind == contract.PostProve && task.Late {
			lateProofsByDisk[row.Disk]++
		}
		if row.Kind == contract.PostInit {
			v.showProgressOnIdentity(row, task)
		}
	}
	for i := range rows.disks {
		v.work.Disks[i].Late = lateProofsByDisk[rows.disks[i].Name]
	}
	slices.SortStableFunc(v.queue, func(a, b *pb.Task) int {
		return cmp.Or(slicesx.TrueFirst(risksRewards(a), risksRewards(b)),
			slicesx.TrueFirst(a.State == running, b.State == running))
	})
	v.work.Workers = slicesx.Map(rows.workers, v.describeWorker)
	v.work.K2Pow = rows.k2powWork()
}

func (v *FarmView) addToQueue(task *pb.Task) {
	v.queue = append(v.queue, task)
	if task.State == running {
		v.work.Running++
	} else {
		v.work.Waiting++
	}
	if task.Late {
		v.work.Late++
	}
}

// showProgressOnIdentity shows the progress of an open PostInit as the progress of its identity's data.
func (v *FarmView) showProgressOnIdentity(row *activation.Task, task *pb.Task) {
	identity := v.Identity(row.Node)
	if identity == nil {
		return
	}
	if !identity.GetStorage().GetComplete() {
		identity.Units = row.Units
		identity.Data = task.Progress
	} else if task.State == running { // complete data grows or moves, and keeps its size until that ends
		identity.Data = task.Progress
	}
}

// risksRewards reports whether a task is late, and that costs rewards. New data that is late only joins a later round.
func risksRewards(task *pb.Task) bool { return task.Late && task.Kind != contract.PostInit.String() }

// describeTask converts the row of a task. forecastTasks adds the ETA.
func (v *FarmView) describeTask(row *activation.Task) *pb.Task {
	task := &pb.Task{
		Id:           row.ID,
		Kind:         row.Kind.String(),
		Title:        row.Kind.Traits().Title,
		State:        v.rows.taskState(row),
		Identity:     hex.EncodeToString(row.Node[:]),
		IdentityName: v.Identity(row.Node).GetName(),
		Progress:     &pb.Progress{Done: row.Done, Total: cmp.Or(row.Total, v.rows.estimateTotal(row))},
		Deadline:     v.taskDeadline(row),
		Ended:        optionalTimestamp(row.Ended),
	}
	diskName := row.Disk
	if row.Kind == contract.PostInit && (diskName == "" || v.isMove(row)) {
		diskName = row.MovingTo
		if row.Obstacle == "" {
			diskName = cmp.Or(diskName, row.PlacedDisk)
		}
	}
	if disk := v.disks[diskName]; disk != nil {
		task.Disk = disk.Place
	}
	if row.Kind == contract.PostInit && row.HasSource {
		task.Title = "Copying"
	}
	if !row.Cancelled() {
		task.Error = row.Error
	}
	if row.State == contract.TaskStateCompleted { // it may have ended before its first heartbeat
		task.Progress.Total = max(task.Progress.Total, 1)
		task.Progress.Done = task.Progress.Total
	}
	switch task.State {
	case running:
		task.Worker = row.Worker
		task.Progress.PerSecond = row.PerSecond
	case waiting:
		task.WaitsFor = v.waitsFor(row)
	}
	return task
}

// estimateTotal returns the size of a task whose worker has not reported a size yet; 0 is unknown.
func (r *farmRows) estimateTotal(task *activation.Task) uint64 {
	switch {
	case task.Kind.Traits().CountsLabels:
		return r.labels(task.Units)
	case task.Kind == contract.PostProve:
		return r.labels(task.Units) * post.LabelSize
	default:
		return 0
	}
}

// taskDeadline returns the deadline that matters to an operator. New data should be ready for the next PoET round, and
// a proof when its ATX is due. All other tasks show their deadline in the queue, which may be nil.
func (v *FarmView) taskDeadline(task *activation.Task) *timestamppb.Timestamp {
	rows := v.rows
	if isOpen(task, contract.PostInit) && !v.Identity(task.Node).GetStorage().GetComplete() {
		return timestamppb.New(nextRoundStart(rows.calendarOf(task.Node), rows.now))
	}
	step := v.stepOf(task.Node)
	isForATX := task.Deadline != nil && step != nil && step.Publish > 0
	if isOpen(task, contract.PostProve) && isForATX {
		return timestamppb.New(atxDue(rows.calendarOf(task.Node), step.Publish, rows.now))
	}
	return optionalTimestamp(task.Deadline)
}

// taskState returns the state of a task for the API. The task of a lost worker stays assigned, but is shown as waiting.
func (r *farmRows) taskState(task *activation.Task) string {
	switch {
	case task.State == contract.TaskStateCompleted:
		return "done"
	case task.Cancelled():
		return "cancelled"
	case task.State == contract.TaskStateFailed:
		return "failed"
	case r.justHappened(task.Heartbeat):
		return running
	}
	return waiting
}

func (r *farmRows) isRunning(task *activation.Task) bool { return r.taskState(task) == running }

// isOpen reports whether a task has a kind, and has not ended.
func isOpen(task *activation.Task, kind contract.TaskKind) bool {
	return task.Kind == kind && task.Ended == nil
}

// openTasks returns the open tasks of a kind, in the order of the queue.
func (r *farmRows) openTasks(kind contract.TaskKind) (open []*activation.Task) {
	for i := range r.tasks {
		if isOpen(&r.tasks[i], kind) {
			open = append(open, &r.tasks[i])
		}
	}
	return open
}
