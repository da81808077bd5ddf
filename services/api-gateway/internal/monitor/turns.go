package monitor

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// turns knows whether a task only waits for others, which may take months and is no problem.
type turns struct {
	v *Inventory
	// busy has what runs a task, advancing what has a task with progress, and proving the devices with open proofs.
	busy, advancing, proving map[resource]bool
}

// resource is what tasks wait for. It is a storage worker, a physical device of that worker, a disk, or all
// workers for a kind of task.
type resource struct {
	worker, device, disk string
	kind                 contract.TaskKind
}

func (v *Inventory) turns() turns {
	f, out := v.facts, turns{v, make(map[resource]bool), make(map[resource]bool), make(map[resource]bool)}
	for i := range f.tasks {
		t := &f.tasks[i]
		// A worker between two tasks is busy, too.
		if f.stateOf(t) == running || t.Ended != nil && f.now.Sub(*t.Ended) < workerTimeout {
			out.busy[resource{kind: t.Kind}], out.busy[out.slotOf(t)] = true, true
		}
		if t.Kind == contract.PostProve && f.stateOf(t) == running {
			out.proving[out.deviceOf(t)] = true
		}
		if t.Done > 0 && t.Advanced != nil && f.now.Sub(*t.Advanced) <= problems.ProgressWait {
			out.advancing[resource{kind: t.Kind}] = true
			if t.Kind == contract.PostProve {
				out.advancing[out.deviceOf(t)] = true
			}
		}
	}
	return out
}

// slotOf returns what limits the tasks that run beside one. A storage worker takes the proofs of all its disks at once,
// and its other tasks share a few slots.
func (u turns) slotOf(t *activation.Task) resource {
	switch d := u.v.disks[t.Disk]; {
	case t.Disk == "", t.Kind == contract.PostInit && d != nil && d.Drain != nil: // any worker may take it
		return resource{kind: t.Kind}
	case d != nil && d.Error == "" && t.Kind != contract.PostProve:
		return resource{worker: d.StorageWorker + ":"}
	}
	return resource{disk: t.Disk, kind: t.Kind}
}

func (u turns) deviceOf(t *activation.Task) resource {
	if d := u.v.disks[t.Disk]; d != nil && d.Device != "" {
		return resource{worker: d.StorageWorker, device: d.Device}
	}
	return resource{disk: t.Disk}
}

// yields reports whether an initialization waits for the proofs of its device.
func (u turns) yields(t *activation.Task) bool {
	return t.Kind == contract.PostInit && u.proving[u.deviceOf(t)]
}

// neglected reports whether a waiting task has nothing before it. A storage worker solves each k2pow itself, too.
func (u turns) neglected(t *activation.Task) bool {
	return t.Kind != contract.K2Pow && u.v.facts.now.Sub(t.Created) > problems.WorkerWait &&
		!u.busy[u.slotOf(t)] && !u.yields(t)
}

// stalled reports whether a running task has stopped, and not for a more urgent one. One proof at a time reads a
// device, and GPU workers serve one identity at a time. Checks, repairs and copies yield to proofs.
func (u turns) stalled(t *activation.Task) bool {
	steady := t.Kind == contract.PostProve || t.Kind == contract.PostInit && t.MovingTo == "" && !u.yields(t)
	// A proof begins with its k2pow, but a GPU worker can withhold even the first label.
	begun := (t.Done > 0 || t.Kind == contract.PostInit) && t.Done < t.Total && t.Advanced != nil
	if !steady || !begun || u.v.facts.now.Sub(*t.Advanced) <= problems.ProgressWait {
		return false
	}
	return !u.advancing[u.deviceOf(t)] && (t.Kind != contract.PostInit || !u.advancing[resource{kind: t.Kind}])
}
