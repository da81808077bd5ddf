package monitor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// maxNamedPlaces is how many disks, workers or directories the detail of a problem names.
const maxNamedPlaces = 5

// place is a disk, a worker or a directory with a problem.
type place struct {
	text string
	// worker is the name of its storage worker. disk is set if the problem concerns only that disk of the worker.
	worker string
	disk   *farm.Disk
	class  errclass.Class
	// sparesProofs and planned are those of triage.Problem.
	sparesProofs, planned bool
}

// object is the same for the places that are one problem: they have the same remedy and the same urgency, and disks
// are also in the same machine.
func (at *place) object() string {
	switch {
	case at.disk != nil:
		return at.worker + "/" + string(at.class)
	case at.planned:
		return string(at.class) + "/planned"
	case at.sparesProofs:
		return string(at.class) + "/idle"
	default:
		return string(at.class)
	}
}

func (v *FarmView) raiseForPlaces(cause *problems.Problem, places []place) {
	for _, same := range groupBy(places, (*place).object) {
		v.problems = append(v.problems, v.mergePlaces(cause, same))
	}
}

func (v *FarmView) mergePlaces(cause *problems.Problem, places []place) triage.Problem {
	var texts []string
	for _, at := range Window(places, 0, maxNamedPlaces) {
		texts = append(texts, at.text)
	}
	if unnamed := len(places) - len(texts); unnamed > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", unnamed))
	}
	found := triage.NewProblem(cause, "", strings.Join(texts, ", "))
	found.Page = "/farm"
	found.Affected = len(places)
	found.Object, found.Class = places[0].object(), places[0].class
	found.SparesProofs, found.Planned = places[0].sparesProofs, places[0].planned
	found.Subjects = make(triage.Scope)
	for _, at := range places {
		found.Subjects[workerKey(at.worker)] = true
		found.SeenOnDisk = found.SeenOnDisk || v.workerReportsError(at.disk)
	}
	found.WorkerRuns = found.SeenOnDisk || slices.ContainsFunc(v.rows.workers, func(w activation.Worker) bool {
		return found.Subjects[workerKey(w.Place)] && v.rows.isWorkerUp(w.Seen)
	})
	if len(cause.CanCause) > 0 {
		found.ExplainsFor = v.dependentOn(places)
	}
	return found
}

// dependentOn returns the workers among some places, and the identities that have their data there or may get it there.
func (v *FarmView) dependentOn(places []place) triage.Scope {
	all := make(triage.Scope)
	disks := make(map[string]bool)
	for _, at := range places {
		if at.disk == nil {
			all[workerKey(at.worker)] = true
		} else {
			disks[at.disk.Name] = true
		}
	}
	for i := range v.rows.disks {
		if disk := &v.rows.disks[i]; all[workerKey(disk.Place.Worker)] {
			disks[disk.Name] = true
		}
	}
	disks[""] = len(disks) > 0 // an identity without a disk could have got one of these
	for i := range v.rows.details {
		details := &v.rows.details[i]
		if step := v.stepOf(details.Node); step != nil && !step.Remote && disks[details.Disk] {
			all[v.Identity(details.Node).Id] = true
		}
	}
	v.adjustForInits(all, disks, places)
	return all
}

// adjustForInits adds the identities that move to some disks, and removes new ones that fail on another disk.
func (v *FarmView) adjustForInits(all triage.Scope, disks map[string]bool, places []place) {
	for _, task := range v.rows.openTasks(contract.PostInit) {
		switch identity := v.Identity(task.Node); {
		case identity == nil:
		case task.MovingTo != "" && disks[task.MovingTo]:
			all[identity.Id] = true
		case task.Disk == "" && hasFailedElsewhere(task, places):
			delete(all, identity.Id)
		}
	}
}

// hasFailedElsewhere reports whether a task has met an error that none of some places has.
func hasFailedElsewhere(task *activation.Task, places []place) bool {
	hasSameError := func(at place) bool { return at.class == task.ErrorClass }
	return task.ErrorClass.NamesCause() && !slices.ContainsFunc(places, hasSameError)
}

// unavailableDisks returns the disks whose worker reports an error, and the missing disks that an identity needs.
func (v *FarmView) unavailableDisks() (places []place) {
	for i, disk := range v.work.Disks {
		if disk.Error == "" {
			continue
		}
		row := &v.rows.disks[i]
		if v.workerReportsError(row) || v.isNeeded(row) {
			text := strings.TrimSpace(disk.Place + " (" + disk.Error + ") " + disk.DrivesText())
			places = append(places, place{
				text: text, worker: row.Place.Worker, disk: row, class: v.rows.errorClassOf(row),
			})
		}
	}
	return places
}

func (v *FarmView) workerReportsError(disk *farm.Disk) bool {
	return disk != nil && disk.Status.Error != "" && v.rows.isWorkerUp(disk.Seen)
}

// isNeeded reports whether an identity depends on a disk. The clone of such a disk counts only if it has identities.
func (v *FarmView) isNeeded(row *farm.Disk) bool {
	disk := v.disks[row.Name]
	if disk == nil || !disk.needed {
		return false
	}
	return disk.row == row || row.Identities > 0
}

// refusedWorkers returns the storage workers whose disks the node does not accept, or cannot tell apart.
func (v *FarmView) refusedWorkers() (places []place) {
	for i := range v.rows.workers {
		if worker := &v.rows.workers[i]; worker.Refusal != "" && v.rows.isWorkerUp(worker.Seen) {
			places = append(places, place{text: worker.Place + " (" + worker.Refusal + ")", worker: worker.Place})
		}
	}
	for _, name := range v.rows.namesInUseTwice() {
		places = append(places, place{text: name + " (two storage workers run with this name)", worker: name})
	}
	return places
}

func (v *FarmView) checkKeylessData() {
	if places := v.keylessDirectories(); len(places) > 0 {
		found := v.mergePlaces(problems.PostDataWithoutKey, places)
		found.Subject = "A disk has PoST data for identities whose keys are not on this node"
		v.problems = append(v.problems, found)
	}
}

// keylessDirectories returns the data of identities that have never worked on this node. An identity that has worked
// here has the problem KeyMissing instead.
func (v *FarmView) keylessDirectories() (places []place) {
	for _, dataCopy := range v.copies {
		if dataCopy.State == copyKeyless && dataCopy.IdentityName == "" {
			places = append(places, place{text: dataCopy.Directory + " on " + dataCopy.Place})
		}
	}
	return places
}
