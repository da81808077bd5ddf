package monitor

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
)

// CheckPlacement returns an error for a placement that names no disk, not even a missing disk.
func (v *FarmView) CheckPlacement(text string) error {
	if text == "" || slices.ContainsFunc(v.rows.disks, func(d activation.Disk) bool { return d.Place.Matches(text) }) {
		return nil
	}
	return fmt.Errorf(`placement %.80q matches no storage worker or disk; see "smeshery disk list"`, text)
}

// schedulableDisks returns a copy of the disks, in which a disk without a running worker has no free space.
func (r *farmRows) schedulableDisks() []activation.Disk {
	disks := slices.Clone(r.disks)
	for i := range disks {
		disks[i].IsBeingWritten = false // a plan reaches beyond the tasks that run now
		if !r.isWorkerUp(disks[i].Seen) {
			disks[i].Capacity = 0
		}
	}
	return disks
}

// simulatePlacement places all open PostInit tasks on a copy of the disks, as the queue would. So it finds the data
// that fits on no disk, months before its turn. It also counts the labels to compute, by which GPU workers are
// scaled. It leaves out the forecast of proofs, which only chooses among disks with free space, and is too slow for
// each snapshot.
func (v *FarmView) simulatePlacement() {
	rows := v.rows
	v.plannedDisks = rows.schedulableDisks()
	v.unschedulable = make(map[int64]bool)
	anyWorkerUp := slices.ContainsFunc(rows.disks, func(d activation.Disk) bool { return rows.isWorkerUp(d.Seen) })
	v.unwritten = make(map[*activation.Disk][]*activation.Task)
	for _, task := range v.initsInPlacementOrder() {
		if v.waitsForItsDisk(task) || v.waitsForItsSource(task) {
			continue
		}
		target := v.targetOf(task)
		if target == nil {
			v.unschedulable[task.ID] = anyWorkerUp // otherwise workers are missing, and not free space
			continue
		}
		activation.Reserve(v.plannedDisks, target, uint64(v.unitsToReserve(task, target)))
		v.unwritten[target] = append(v.unwritten[target], task)
		v.work.LabelsToInitialize += v.labelsToCompute(task, target)
	}
	v.addFillings(v.unwritten)
	if rows.runningTaskMayNeedGPU() { // at 0 the GPU workers would be stopped
		v.work.LabelsToInitialize = max(1, v.work.LabelsToInitialize)
	}
}

// addFillings shows on each planned disk how far the tasks are that write to it, and when the last of them ends.
func (v *FarmView) addFillings(tasksByTarget map[*activation.Disk][]*activation.Task) {
	ends := make(map[int64]*timestamppb.Timestamp)
	for _, task := range v.queue {
		ends[task.Id] = task.Progress.Eta
	}
	for i := range v.plannedDisks {
		target := &v.plannedDisks[i]
		if len(tasksByTarget[target]) == 0 {
			continue
		}
		filling := &pb.Progress{Total: (target.Units + target.UnusedUnits) * v.rows.unitBytes()}
		filling.Done = filling.Total
		for _, task := range tasksByTarget[target] {
			left := saturatingSub(v.rows.labels(task.Units), task.Done) * post.LabelSize
			filling.Done = saturatingSub(filling.Done, left)
			if end := ends[task.ID]; end != nil && end.AsTime().After(filling.Eta.AsTime()) {
				filling.Eta = end
			}
		}
		v.work.Disks[i].Filling = filling
	}
}

// initsInPlacementOrder returns the open PostInit tasks. The tasks that move data come first.
func (v *FarmView) initsInPlacementOrder() []*activation.Task {
	var moves, others []*activation.Task
	for _, task := range v.rows.openTasks(contract.PostInit) {
		if v.isMove(task) {
			moves = append(moves, task)
		} else {
			others = append(others, task)
		}
	}
	return append(moves, others...)
}

// isMove reports whether a task moves data to another disk.
func (v *FarmView) isMove(task *activation.Task) bool {
	home := v.disks[task.Disk]
	return task.Kind == contract.PostInit && home != nil && home.row.MustBeLeft(task.MoveTo)
}

// waitsForItsDisk reports whether a PostInit is bound to a disk, and cannot run until that disk or its data is back.
func (v *FarmView) waitsForItsDisk(task *activation.Task) bool {
	if task.Disk == "" || v.isMove(task) {
		return false
	}
	if v.rows.isRunning(task) { // damaged data keeps its error while it is written again
		return false
	}
	return !v.disks[task.Disk].isUsable() || v.Identity(task.Node).GetStorage().GetError() != ""
}

// waitsForItsSource reports whether a move cannot run until its labels are back, or an operator has them computed.
func (v *FarmView) waitsForItsSource(task *activation.Task) bool {
	return v.isMove(task) && !task.HasSource && !task.MayCompute
}

// targetOf returns the planned disk to which a PostInit writes; nil if no disk has free space.
func (v *FarmView) targetOf(task *activation.Task) *activation.Disk {
	return v.demandOf(task).Target(v.plannedDisks, v.plannedDisks, v.rows.unitBytes(), v.rows.now)
}

func (v *FarmView) demandOf(task *activation.Task) *activation.Demand {
	return &activation.Demand{
		Units:      task.Units,
		Dir:        task.Dir,
		Placement:  v.Identity(task.Node).GetOptions().GetPlacement(),
		At:         activation.Location{Disk: task.Disk},
		MovingTo:   activation.Location{Disk: task.MovingTo},
		Reserved:   task.Reserved,
		IsRecovery: task.IsRecovery,
		MoveTo:     task.MoveTo,
	}
}

// unitsToReserve returns how many units of a PostInit do not count on its target yet.
func (v *FarmView) unitsToReserve(task *activation.Task, target *activation.Disk) uint32 {
	switch {
	case task.Disk == "": // new data
		return task.Units
	case !v.isMove(task): // data that stays, and may grow
		return saturatingSub(task.Units, task.Reserved)
	case task.MovingTo == target.Name: // a move that has begun
		return 0
	default:
		return task.Units
	}
}

// labelsToCompute returns how many labels GPUs still have to compute for a PostInit that writes to target.
func (v *FarmView) labelsToCompute(task *activation.Task, target *activation.Disk) uint64 {
	identity := v.Identity(task.Node)
	total := v.rows.labels(task.Units)
	switch {
	case target.Status.ReadOnly:
		return 0
	case task.Disk == "": // new data
		return total
	case !identity.GetStorage().GetComplete(): // an initialization that has begun
		return saturatingSub(total, task.Done)
	case !v.isMove(task): // a growth, which keeps the existing labels
		return saturatingSub(total, max(task.Done, v.rows.labels(identity.Units)))
	case task.HasSource: // a move that copies the files
		return 0
	default: // a move that computes the labels again
		return saturatingSub(total, task.Done)
	}
}

// runningTaskMayNeedGPU reports whether a task runs that may need GPUs even if no labels are counted for it. The search
// for a VRF nonce needs them after the last label. So do a large repair, and a move that cannot read a file.
func (r *farmRows) runningTaskMayNeedGPU() bool {
	return slices.ContainsFunc(r.tasks, func(task activation.Task) bool {
		writesLabels := task.Kind == contract.PostInit || task.Kind == contract.PostRepair
		return writesLabels && r.isRunning(&task)
	})
}
