package monitor

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// What a task waits for. Only a missing worker is a problem: a turn may take months.
const (
	forWorker   = "a worker"
	forTurn     = "its turn"
	forIdentity = "another task for its identity"
)

// activity says for groups of tasks whether any of them runs, and whether any has recently advanced. That explains why
// other tasks do not, without a model of the slots of workers.
type activity struct{ running, advancing map[selector]bool }

// selector is a group of tasks: all tasks that match its fields that are set.
type selector struct {
	identity       wire.NodeID
	worker, device string
	kind           contract.TaskKind
}

func sameKind(task *activation.Task) selector { return selector{kind: task.Kind} }

func sameIdentity(task *activation.Task) selector { return selector{identity: task.Node} }

// sameWorker selects the tasks on all disks of a task's storage worker.
func (v *FarmView) sameWorker(task *activation.Task) selector {
	if disk := v.disks[task.Disk]; disk != nil {
		return selector{worker: disk.StorageWorker + ":"} // the colon sets the field for a worker without a name
	}
	return selector{worker: "unknown"}
}

// sameDevice selects the tasks of a kind that use the same physical device as a task.
func (v *FarmView) sameDevice(task *activation.Task, kind contract.TaskKind) selector {
	device := task.Disk
	if disk := v.disks[task.Disk]; disk != nil && disk.Device != "" {
		device = disk.Device
	}
	return selector{worker: v.sameWorker(task).worker, device: device, kind: kind}
}

// addActivity marks the groups of each task that runs or advances.
func (v *FarmView) addActivity() {
	rows := v.rows
	v.activity = activity{running: make(map[selector]bool), advancing: make(map[selector]bool)}
	for i := range rows.tasks {
		task := &rows.tasks[i]
		// A worker is also busy between two tasks, and between two attempts.
		runs := rows.isRunning(task) || rows.justHappened(task.Ended) || task.Delayed && task.Ended == nil
		advances := task.Done > 0 && rows.advancedRecently(task)
		groups := []selector{sameKind(task), sameIdentity(task), v.sameWorker(task), v.sameDevice(task, task.Kind)}
		for _, group := range groups {
			if runs {
				v.activity.running[group] = true
			}
			if advances {
				v.activity.advancing[group] = true
			}
		}
	}
}

func (r *farmRows) advancedRecently(task *activation.Task) bool {
	return task.Advanced != nil && r.now.Sub(*task.Advanced) <= problems.ProgressWait
}

// waitsFor returns why a waiting task does not run.
func (v *FarmView) waitsFor(task *activation.Task) string {
	partOfProof := task.Kind == contract.PostProve || task.Kind == contract.K2Pow
	if !partOfProof && v.activity.running[sameIdentity(task)] {
		return forIdentity
	}
	if v.hasBusyWorker(task) {
		return forTurn
	}
	return forWorker
}

// hasBusyWorker reports whether a worker that could run a task is occupied with other tasks.
func (v *FarmView) hasBusyWorker(task *activation.Task) bool {
	anyWorkerWillDo := task.Disk == "" || task.Kind == contract.K2Pow || v.isMove(task)
	if anyWorkerWillDo {
		return v.activity.running[sameKind(task)]
	}
	disk := v.disks[task.Disk]
	if !disk.isUsable() {
		return false
	}
	return v.activity.running[v.sameWorker(task)] && !v.rows.isIdleFor(disk.row.Worker, task.Kind)
}

// isIdleFor reports whether a worker has reported that it would accept a task of a kind at once.
func (r *farmRows) isIdleFor(worker string, kind contract.TaskKind) bool {
	for i := range r.workers {
		if r.workers[i].Name == worker {
			return slices.Contains(r.workers[i].IdleKinds, kind)
		}
	}
	return false
}

// isStalled reports whether a running task has stopped advancing, although no other task uses its resources. A worker
// that hangs could not report that itself.
func (v *FarmView) isStalled(task *activation.Task) bool {
	standsStill := task.Done < task.Total && task.Advanced != nil && !v.rows.advancedRecently(task)
	if !standsStill {
		return false
	}
	proofsOnDevice := v.sameDevice(task, contract.PostProve)
	switch task.Kind {
	case contract.PostInit:
		// The disk of a move is its source, and a proof on its target pauses it too.
		mayYieldOnTarget := task.MovingTo != "" && v.activity.running[selector{kind: contract.PostProve}]
		yieldsToProofs := v.activity.running[proofsOnDevice] || v.activity.advancing[proofsOnDevice]
		gpusServeOthers := v.activity.advancing[sameKind(task)]
		verifies := v.activity.advancing[selector{kind: contract.PostHide}] ||
			v.activity.advancing[selector{kind: contract.PostChecksum}]
		mayYieldToVerification := task.MovingTo != "" && verifies
		return !mayYieldOnTarget && !mayYieldToVerification && !yieldsToProofs && !gpusServeOthers
	case contract.PostProve:
		solvesK2Pow := task.Done == 0 // a proof reads nothing until it has its proof of work
		return !solvesK2Pow && !v.activity.advancing[proofsOnDevice]
	default:
		return false
	}
}
