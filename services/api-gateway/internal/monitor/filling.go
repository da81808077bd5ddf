package monitor

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/post"
)

// CheckPlacement returns an error for a placement that names no disk, not even a missing disk.
func (v *FarmView) CheckPlacement(text string) error {
	if text == "" || slices.ContainsFunc(v.rows.disks, func(d farm.Disk) bool { return d.Place.Matches(text) }) {
		return nil
	}
	return fmt.Errorf(`placement %.80q matches no storage worker or disk; see "smeshery disk list"`, text)
}

// schedulableDisks returns a copy of the disks, in which a disk without a running worker has no free space.
func (r *farmRows) schedulableDisks() []farm.Disk {
	disks := slices.Clone(r.disks)
	for i := range disks {
		if !r.isWorkerUp(disks[i].Seen) {
			disks[i].Capacity = 0
		}
	}
	return disks
}

// addPlacements counts the open PostInit tasks on the disks on which activation has placed them. So it finds the data
// that fits on no disk, months before its turn. It also counts the labels to compute, by which GPU workers are scaled.
func (v *FarmView) addPlacements() {
	rows := v.rows
	v.plannedDisks = rows.schedulableDisks()
	v.unschedulable = make(map[int64]bool)
	anyWorkerUp := slices.ContainsFunc(rows.disks, func(d farm.Disk) bool { return rows.isWorkerUp(d.Seen) })
	v.unwritten = make(map[*farm.Disk][]*activation.Task)
	for _, task := range rows.openTasks(contract.PostInit) {
		target := v.placedDisk(task)
		switch {
		case v.waitsForItsDisk(task), v.waitsForItsSource(task):
		case task.Obstacle != "":
			v.unschedulable[task.ID] = anyWorkerUp // otherwise workers are missing, and not free space
		case target != nil:
			farm.Reserve(v.plannedDisks, target, uint64(task.PlacedUnits))
			v.unwritten[target] = append(v.unwritten[target], task)
			v.work.LabelsToInitialize += v.labelsToCompute(task, target)
		}
	}
	v.addFillings(v.unwritten)
	if rows.runningTaskMayNeedGPU() { // at 0 the GPU workers would be stopped
		v.work.LabelsToInitialize = max(1, v.work.LabelsToInitialize)
	}
}

// addFillings shows on each planned disk how far the tasks are that write to it, and when the last of them ends.
func (v *FarmView) addFillings(tasksByTarget map[*farm.Disk][]*activation.Task) {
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

// placedDisk returns the planned disk that the placement of a task names; nil if it names none.
func (v *FarmView) placedDisk(task *activation.Task) *farm.Disk {
	return farm.DiskAt(v.plannedDisks, farm.Location{Disk: task.PlacedDisk, Place: task.PlacedPlace})
}

// labelsToCompute returns how many labels GPUs still have to compute for a PostInit that writes to target.
func (v *FarmView) labelsToCompute(task *activation.Task, target *farm.Disk) uint64 {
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
