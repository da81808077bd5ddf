package outlook

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/schedule"
)

// Addition is one more identity on a disk.
type Addition struct {
	// Worker and Disk are the Worker and the Name of that disk.
	Worker, Disk string
	Units        uint32
	// Schedule is the identity's option.
	Schedule string
}

func (a Addition) identity() Identity {
	return Identity{Units: a.Units, State: schedule.State{Option: a.Schedule}, slowness: 1}
}

// Placement forecasts additions by the rule of Node.Capacity. It loads only the storage workers that it is asked about,
// and caches its results. It is not safe for concurrent use.
type Placement struct {
	node    *Node
	disksOf func(worker string) []Disk
	workers map[string]*plannedWorker
}

type plannedWorker struct {
	disks []Disk
	// server and wasLate, which is by device, follow from the disks. They are nil until they are needed.
	server  *server
	wasLate []bool
	isLate  map[Addition]bool
}

// NewPlacement returns a Placement that calls disksOf at most once for each storage worker, and owns the result.
func (n *Node) NewPlacement(disksOf func(worker string) []Disk) *Placement {
	return &Placement{node: n, disksOf: disksOf, workers: make(map[string]*plannedWorker)}
}

// find returns the worker of an addition, and the index of its disk there; -1 for an unknown disk.
func (p *Placement) find(a Addition) (_ *plannedWorker, disk int) {
	w := p.workers[a.Worker]
	if w == nil {
		w = &plannedWorker{disks: p.disksOf(a.Worker), isLate: make(map[Addition]bool)}
		p.workers[a.Worker] = w
	}
	return w, slices.IndexFunc(w.disks, func(d Disk) bool { return d.Name == a.Disk })
}

// IsLate reports whether the disk would miss a gap of an ordinary epoch after an addition, or would take the cores that
// another disk needs for that.
func (p *Placement) IsLate(a Addition) bool {
	w, disk := p.find(a)
	if isLate, isKnown := w.isLate[a]; isKnown || disk < 0 {
		return isLate
	}
	if w.server == nil {
		w.server = p.node.servers(w.disks)[0]
	}
	w.isLate[a] = w.isLateWith(a.identity(), disk)
	return w.isLate[a]
}

func (w *plannedWorker) isLateWith(added Identity, disk int) bool {
	counts := make([]int, len(w.disks))
	counts[disk] = 1
	isLate := w.server.with(added, counts).lateDevices()
	own := slices.IndexFunc(w.server.devices, func(d *device) bool { return slices.Contains(d.disks, disk) })
	if isLate[own] || !slices.Contains(isLate, true) {
		return isLate[own]
	}
	if w.wasLate == nil {
		w.wasLate = w.server.with(added, make([]int, len(w.disks))).lateDevices()
	}
	for i := range isLate {
		if isLate[i] && !w.wasLate[i] {
			return true
		}
	}
	return false
}

// Add counts an addition in all further forecasts.
func (p *Placement) Add(a Addition) {
	w, disk := p.find(a)
	if disk < 0 {
		return
	}
	w.disks[disk].Identities = append(w.disks[disk].Identities, a.identity())
	w.server = nil
	w.wasLate = nil
	// More data makes no late proof earlier, so those results stay.
	maps.DeleteFunc(w.isLate, func(_ Addition, isLate bool) bool { return !isLate })
}
