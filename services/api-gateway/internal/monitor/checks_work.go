package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// checkTasks adds at most one finding for each task: it fails, lacks free space or a worker, is late, or is stalled.
func (v *FarmView) checkTasks(all findings) {
	late := make(map[int64]bool)
	for _, task := range v.queue {
		if risksRewards(task) {
			late[task.Id] = true
		}
	}
	for i := range v.rows.tasks {
		task := &v.rows.tasks[i]
		found := triage.IdentityFinding{Identity: v.Identity(task.Node), Subject: task.Kind.String()}
		found.KeepsEarning = v.isMove(task) && v.disks[task.Disk].isUsable() // it proves with its old data
		switch {
		case v.waitsForItsSource(task): // its disk or its data has a problem, which is the cause
		case v.keepsFailing(task):
			found.Note = v.nameTask(task) + " is failing: " + task.Error
			found.Class = task.ErrorClass
			all.add(problems.TaskFailing, found)
		case v.unschedulable[task.ID]:
			found.Note, found.Class = v.whyUnschedulable(task)
			all.add(problems.NoSpaceForData, found)
		case v.hasNoWorker(task):
			found.Note = cmp.Or(task.Error, "no worker or post-service is taking its task")
			found.Duration = new(v.rows.now.Sub(task.Created))
			all.add(problems.TaskWithoutWorker, found)
		case late[task.ID]:
			found.Note = "its proof will finish after its cycle gap"
			all.add(problems.ProofsLate, found)
		case v.rows.isRunning(task) && v.isStalled(task):
			found.Note = v.nameTask(task) + " is making no progress in " + task.Worker
			all.add(problems.TaskStalled, found)
		}
	}
}

// nameTask names the kind of an identity's task, and the disk on which it works.
func (v *FarmView) nameTask(task *activation.Task) string {
	if v.isMove(task) && task.MovingTo == "" { // it has written nothing yet, so it has no target
		return "its move to " + cmp.Or(task.MoveTo, v.disks[task.Disk].row.DrainTo, "another disk")
	}
	return strings.ToLower(contract.TaskTitle(task.Kind.String())) + v.onDisk(cmp.Or(task.MovingTo, task.Disk))
}

// onDisk returns the words that name a disk after a noun; empty if the disk is not known.
func (v *FarmView) onDisk(name string) string {
	if disk := v.disks[name]; disk != nil {
		return " on " + disk.Place
	}
	return ""
}

// keepsFailing reports whether a task waits for a retry after an error, and not for a worker or for its turn. It
// still fails at the start of that retry.
func (v *FarmView) keepsFailing(task *activation.Task) bool {
	if v.rows.isRunning(task) {
		return task.Error != ""
	}
	if task.Error == "" || v.rows.taskState(task) != waiting {
		return false
	}
	hasLeftItsDisk := task.Disk == "" && task.ErrorClass != errclass.Unknown // it had written nothing there
	_, fitsNowhere := v.unschedulable[task.ID]
	hasWorker := hasLeftItsDisk && !fitsNowhere || v.disks[task.Disk].isUsable()
	return task.Delayed || hasWorker && v.waitsFor(task) == forWorker
}

func (v *FarmView) whyUnschedulable(task *activation.Task) (string, errclass.Class) {
	needsFirstDisk := task.Disk == "" && !task.IsRecovery && task.MoveTo == ""
	placement := v.Identity(task.Node).GetOptions().GetPlacement()
	if err := v.CheckPlacement(placement); err != nil && needsFirstDisk {
		return err.Error(), errclass.Unknown
	}
	isUsable := func(d farm.Disk) bool {
		return d.Place.Matches(placement) && d.Available() && !d.Draining && v.rows.isWorkerUp(d.Seen)
	}
	if needsFirstDisk && placement != "" && !slices.ContainsFunc(v.rows.disks, isUsable) {
		return fmt.Sprintf("placement %.80q matches only disks that are drained or unavailable", placement),
			errclass.Unknown
	}
	noSpace := "no eligible disk has free space for " + english.Plural(int(task.Units), "unit", "")
	disk := v.placedDisk(task)
	switch {
	case task.Obstacle == farm.SameDevice:
		return sameDeviceHint, errclass.Unknown
	case task.Obstacle == farm.ReadOnly && disk != nil:
		return whyNotWritable(disk, task)
	case task.Obstacle == farm.SystemDisk && disk != nil:
		return fmt.Sprintf(`%s; the system disk %s is used only if you specify it, as with "smeshery identity move"`,
			noSpace, placeOf(disk)), errclass.Unknown
	default:
		return noSpace, errclass.Unknown
	}
}

func whyNotWritable(disk *farm.Disk, task *activation.Task) (string, errclass.Class) {
	note := placeOf(disk) + " has free space for it, but its worker cannot write there"
	switch {
	case disk.Status.Warning != "": // such as a missing confirmation
		note += ": " + disk.Status.Warning
	case task.ErrorClass.Origin() == errclass.OfMachine:
		note += "; the last error was: " + task.Error
	}
	return note, errclass.NotWritable
}

// hasNoWorker reports whether a task has waited too long for a worker.
func (v *FarmView) hasNoWorker(task *activation.Task) bool {
	if task.Kind == contract.K2Pow { // the storage worker solves each k2pow itself, too
		return false
	}
	waitsLong := v.rows.taskState(task) == waiting && v.rows.now.Sub(task.Created) > problems.WorkerWait
	return waitsLong && v.waitsFor(task) == forWorker
}

func hasOpenProofs(gap *outlook.Gap) bool { return len(gap.Ends) > 0 }

func hasLateOpenProofs(gap *outlook.Gap) bool { return gap.Late > 0 && hasOpenProofs(gap) }

// adviseOnLateProofs completes the problem ProofsLate with the forecast of the disks that cause it.
func (v *FarmView) adviseOnLateProofs() {
	i := slices.IndexFunc(v.problems, func(p triage.Problem) bool { return p.Problem == problems.ProofsLate })
	shortage := outlook.Short(v.devices, hasLateOpenProofs)
	if i < 0 || shortage.Devices == 0 {
		return
	}
	late := &v.problems[i]
	late.Detail = shortage.Detail
	late.Remedy = shortage.Advice + " Move those whose proofs are late: `smeshery worker tasks` lists them first."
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
	found := triage.NewProblem(problems.DiskTooSlow, "", shortage.Detail)
	found.Value = float64(shortage.Devices)
	found.Affected = shortage.Devices
	found.Remedy = shortage.Advice
	found.Page = "/farm"
	v.problems = append(v.problems, found)
}
