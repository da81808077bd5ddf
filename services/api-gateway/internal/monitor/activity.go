package monitor

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// What a task waits for. Its turn may take months, and is no problem.
const (
	forWorker   = "a worker"
	forTurn     = "its turn"
	forIdentity = "another task of its identity"
)

// activity is where tasks run, and where they advance. It knows nothing of the slots of workers (ADR 0074).
type activity struct {
	v                  *Inventory
	running, advancing map[scope]bool
}

// scope selects tasks by some of their properties.
type scope struct {
	node           wire.NodeID
	worker, device string
	kind           contract.TaskKind
}

func (v *Inventory) observe() activity {
	f := v.facts
	a := activity{v, make(map[scope]bool), make(map[scope]bool)}
	for i := range f.tasks {
		t := &f.tasks[i]
		// A worker between two tasks is busy, too.
		runs := f.stateOf(t) == running || t.Ended != nil && f.now.Sub(*t.Ended) < contract.WorkerTimeout
		advances := t.Done > 0 && t.Advanced != nil && f.now.Sub(*t.Advanced) <= problems.ProgressWait
		device := a.onDevice(t, t.Kind)
		for _, s := range []scope{{kind: t.Kind}, {node: t.Node}, {worker: device.worker}, device} {
			a.running[s] = a.running[s] || runs
			a.advancing[s] = a.advancing[s] || advances
		}
	}
	return a
}

// onDevice selects the tasks of a kind that use the same physical device as t.
func (a activity) onDevice(t *activation.Task, kind contract.TaskKind) scope {
	if d := a.v.disks[t.Disk]; d != nil {
		return scope{worker: d.StorageWorker + ":", device: cmp.Or(d.Device, t.Disk), kind: kind}
	}
	return scope{worker: "unknown", device: t.Disk, kind: kind}
}

// waitsFor returns why a task waits. Workers report the kinds that they would take at once.
func (a activity) waitsFor(t *activation.Task) string {
	switch d := a.v.disks[t.Disk]; {
	case t.Kind != contract.PostProve && t.Kind != contract.K2Pow && a.running[scope{node: t.Node}]:
		return forIdentity
	case t.Disk == "", t.Kind == contract.K2Pow, t.Kind == contract.PostInit && d != nil && d.row.Draining:
		if a.running[scope{kind: t.Kind}] { // no particular worker has to take it
			return forTurn
		}
	case d != nil && d.Error == "" && a.running[scope{worker: a.onDevice(t, 0).worker}]:
		var idle []contract.TaskKind
		for i := range a.v.facts.workers {
			if w := &a.v.facts.workers[i]; w.Name == d.row.Worker {
				idle = w.Idle
			}
		}
		// Release 0.1.0 reports none, and takes the proofs of all its disks at once.
		neglected := len(idle) == 0 && t.Kind == contract.PostProve && !a.running[a.onDevice(t, t.Kind)]
		if !neglected && !slices.Contains(idle, t.Kind) {
			return forTurn
		}
	}
	return forWorker
}

// stalled reports whether a running task has stopped, and nothing advances in its place. A worker that hangs could not
// report that.
func (a activity) stalled(t *activation.Task) bool {
	if t.Done >= t.Total || t.Advanced == nil || a.v.facts.now.Sub(*t.Advanced) <= problems.ProgressWait {
		return false
	}
	proofs := a.onDevice(t, contract.PostProve)
	if t.Kind == contract.PostInit { // all share the GPU workers, which can withhold even the first label
		return t.MovingTo == "" && !a.running[proofs] && !a.advancing[proofs] && !a.advancing[scope{kind: t.Kind}]
	}
	return t.Kind == contract.PostProve && t.Done > 0 && !a.advancing[proofs] // it begins with its k2pow
}
