package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

// maxNamedPlaces is how many disks, workers or directories the detail of a problem names.
const maxNamedPlaces = 5

// checkTasks adds at most one finding for each task: it has no room, has no worker, is late, or is stalled.
func (v *FarmView) checkTasks(all findings) {
	late := make(map[int64]bool)
	for _, task := range v.queue {
		if risksRewards(task) {
			late[task.Id] = true
		}
	}
	for i := range v.rows.tasks {
		task := &v.rows.tasks[i]
		found := finding{identity: v.Identity(task.Node), subject: task.Kind.String()}
		switch {
		case v.unschedulable[task.ID]:
			found.note = v.whyUnschedulable(task)
			all.add(problems.NoRoomForData, found)
		case v.hasNoWorker(task):
			found.note = cmp.Or(task.Error, "no worker or post-service takes its task")
			found.duration = new(v.rows.now.Sub(task.Created))
			all.add(problems.TaskWithoutWorker, found)
		case late[task.ID]:
			found.note = "its proof ends after its cycle gap"
			all.add(problems.ProofsLate, found)
		case v.rows.isRunning(task) && v.isStalled(task):
			found.note = "no progress on " + task.Worker
			all.add(problems.TaskStalled, found)
		}
	}
}

func (v *FarmView) whyUnschedulable(task *activation.Task) string {
	needsFirstDisk := task.Disk == "" && !task.IsRecovery && task.MoveTo == ""
	placement := v.Identity(task.Node).GetOptions().GetPlacement()
	if err := v.CheckPlacement(placement); err != nil && needsFirstDisk {
		return err.Error()
	}
	if fitsOnlyOnOwnDevice(v.demandOf(task), v.rows.farmOf(v.plannedDisks)) {
		return sameDeviceHint
	}
	return fmt.Sprintf("no disk that it may use has room for %d units", task.Units)
}

// hasNoWorker reports whether a task has waited too long for a worker.
func (v *FarmView) hasNoWorker(task *activation.Task) bool {
	if task.Kind == contract.K2Pow { // the storage worker solves each k2pow itself, too
		return false
	}
	waitsLong := v.rows.taskState(task) == waiting && v.rows.now.Sub(task.Created) > problems.WorkerWait
	return waitsLong && v.waitsFor(task) == forWorker
}

// raiseForPlaces raises one problem for some disks, workers or directories, if there are any.
func (v *FarmView) raiseForPlaces(cause *problems.Problem, places []string) {
	if len(places) == 0 {
		return
	}
	found := newProblem(cause, "", strings.Join(Window(places, 0, maxNamedPlaces), ", "))
	found.page = "/work"
	found.affected = len(places)
	v.problems = append(v.problems, found)
}

// unavailableDisks names the disks whose worker reports an error, and the missing disks that an identity needs.
func (v *FarmView) unavailableDisks() (places []string) {
	for i, disk := range v.work.Disks {
		if disk.Error == "" {
			continue
		}
		row := &v.rows.disks[i]
		workerReportsError := row.Status.Error != "" && v.rows.isWorkerUp(row.Seen)
		if workerReportsError || v.isNeeded(row) {
			places = append(places, strings.TrimSpace(disk.Place+" ("+disk.Error+") "+disk.DrivesText()))
		}
	}
	return places
}

// isNeeded reports whether an identity depends on a disk. The clone of such a disk counts only if it has identities.
func (v *FarmView) isNeeded(row *activation.Disk) bool {
	disk := v.disks[row.Name]
	if disk == nil || !disk.needed {
		return false
	}
	return disk.row == row || row.Identities > 0
}

func (v *FarmView) lostWorkers() (places []string) {
	for _, worker := range v.work.Workers {
		if worker.UnavailableSince != nil {
			places = append(places, worker.Name+" at "+worker.Place)
		}
	}
	return places
}

// refusedWorkers names the storage workers whose disks the node does not accept, or cannot tell apart.
func (v *FarmView) refusedWorkers() (places []string) {
	for i := range v.rows.workers {
		if worker := &v.rows.workers[i]; worker.Refusal != "" && v.rows.isWorkerUp(worker.Seen) {
			places = append(places, worker.Place+" ("+worker.Refusal+")")
		}
	}
	for _, name := range v.rows.namesInUseTwice() {
		places = append(places, name+" (two storage workers run with this name)")
	}
	return places
}

// failingDrives names the disks whose drives fail their health check, until all their labels are on other disks.
func (v *FarmView) failingDrives() (places []string) {
	for _, disk := range v.work.Disks {
		isDrained := disk.Drain != nil && disk.Drain.Done == disk.Drain.Total
		for _, drive := range disk.Drives {
			if drive.Failing && disk.Error == "" && !isDrained {
				places = append(places, disk.Place+" ("+drive.Text()+")")
			}
		}
	}
	return places
}

// keylessDirectories names the data of identities that have never worked on this node. An identity that has worked here
// has the problem KeyMissing instead.
func (v *FarmView) keylessDirectories() (places []string) {
	for _, dataCopy := range v.copies {
		if dataCopy.State == copyKeyless && dataCopy.IdentityName == "" {
			places = append(places, dataCopy.Directory+" on "+dataCopy.Place)
		}
	}
	return places
}

func hasOpenProofs(gap *outlook.Gap) bool { return len(gap.Ends) > 0 }

func hasLateOpenProofs(gap *outlook.Gap) bool { return gap.Late > 0 && hasOpenProofs(gap) }

// adviseOnLateProofs completes the problem ProofsLate with the forecast of the disks that cause it.
func (v *FarmView) adviseOnLateProofs() {
	i := slices.IndexFunc(v.problems, func(p problem) bool { return p.Problem == problems.ProofsLate })
	shortage := outlook.Short(v.devices, hasLateOpenProofs)
	if i < 0 || shortage.Devices == 0 {
		return
	}
	late := &v.problems[i]
	late.detail = shortage.Detail
	late.advice = shortage.Advice + " Move those whose proofs are late: `smeshery node work` lists them first."
}

// checkDiskSpeeds raises one problem for the disks whose proofs may not fit into a cycle gap.
func (v *FarmView) checkDiskSpeeds() {
	shortage := outlook.Short(v.devices, func(gap *outlook.Gap) bool {
		if hasLateOpenProofs(gap) { // the problem ProofsLate covers this gap
			return false
		}
		// A gap that has opened without any proof waits for its PoETs, and that is no fault of the disk.
		return hasOpenProofs(gap) || gap.Opens.After(v.rows.now)
	})
	if shortage.Devices == 0 {
		return
	}
	found := newProblem(problems.DiskTooSlow, "", shortage.Detail)
	found.Value = float64(shortage.Devices)
	found.affected = shortage.Devices
	found.advice = shortage.Advice
	found.page = "/work"
	v.problems = append(v.problems, found)
}
