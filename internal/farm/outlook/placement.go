package outlook

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/farm/schedule"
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

	// A forecast for each of thousands of additions would take minutes. So one forecast covers many: room has how many
	// identities like roomFor each disk can get, all together, and used how many of those it has got since.
	roomFor    Addition
	room, used []int
	// isNearlyFull has the additions that got no room, and so need a forecast of their own.
	isNearlyFull map[Addition]bool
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
		w.room = make([]int, len(w.disks))
		w.used = make([]int, len(w.disks))
		w.isNearlyFull = make(map[Addition]bool)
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
	if w.hasRoom(a, disk) {
		return false
	}
	if w.server == nil {
		w.server = p.node.servers(w.disks)[0]
	}
	if !w.isNearlyFull[a] {
		w.findRoom(a)
	}
	w.isLate[a] = !w.hasRoom(a, disk) && w.isLateWith(a.identity(), disk)
	return w.isLate[a]
}

func (w *plannedWorker) hasRoom(a Addition, disk int) bool {
	return w.used[disk] < w.room[disk] && a.Units <= w.roomFor.Units && a.Schedule == w.roomFor.Schedule
}

// findRoom tries twice as many identities on each disk as it has used of its last room, and one more.
func (w *plannedWorker) findRoom(a Addition) {
	on := func(disk int) Addition {
		a.Disk = w.disks[disk].Name
		return a
	}
	w.roomFor = a
	for disk := range w.disks {
		w.room[disk] = 0
		if !w.isNearlyFull[on(disk)] {
			w.room[disk] = 2*w.used[disk] + 1
		}
	}
	clear(w.used)
	w.server.fit(a.identity(), w.room, w.lateBefore())
	for disk, room := range w.room {
		w.isNearlyFull[on(disk)] = room == 0
	}
}

// lateBefore reports for each device whether it is late without further additions.
func (w *plannedWorker) lateBefore() []bool {
	if w.wasLate == nil {
		w.wasLate = w.server.with(Identity{}, make([]int, len(w.disks))).lateDevices()
	}
	return w.wasLate
}

// IsKnownLate reports whether IsLate is known to be true without a new forecast.
func (p *Placement) IsKnownLate(a Addition) bool {
	w := p.workers[a.Worker]
	return w != nil && w.isLate[a]
}

func (w *plannedWorker) isLateWith(added Identity, disk int) bool {
	counts := make([]int, len(w.disks))
	counts[disk] = 1
	isLate := w.server.with(added, counts).lateDevices()
	own := slices.IndexFunc(w.server.devices, func(d *device) bool { return slices.Contains(d.disks, disk) })
	if isLate[own] || !slices.Contains(isLate, true) {
		return isLate[own]
	}
	wasLate := w.lateBefore()
	for i := range isLate {
		if isLate[i] && !wasLate[i] {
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
	isLate, isKnown := w.isLate[a]
	switch {
	case w.hasRoom(a, disk):
		w.used[disk]++
	case isKnown && !isLate:
		clear(w.room)
	default: // it may have made further devices late
		clear(w.room)
		w.wasLate = nil
	}
	w.server = nil
	// More data makes no late proof earlier, so those results stay.
	maps.DeleteFunc(w.isLate, func(_ Addition, isLate bool) bool { return !isLate })
}
