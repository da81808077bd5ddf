package activation

import (
	"cmp"
	"slices"
	"time"
)

// Demand is what the initialization of PoST data requires of a disk.
type Demand struct {
	Units uint32
	// Placement is the identity's option, and Dir a requested directory. Empty is any.
	Placement, Dir string
	// IsRecovery is set if the data replaces lost data. A placement chooses only the first disk, which may be the very
	// disk that has died.
	IsRecovery bool
	// MoveTo is as in Dataset. A move makes no new copy on the workers in Avoid, whose copies have failed to prove.
	MoveTo string
	Avoid  []string
	// At is where the data is placed already, and Reserved the units that count there. MovingTo receives it.
	At, MovingTo Location
	Reserved     uint32
	// IsLateOn reports whether proofs would miss their cycle gap with the data on a disk. Nil is no forecast.
	IsLateOn func(*Disk) bool
}

// Target returns the disk to which the labels are written (docs/design/storage.md). all are the disks of all workers.
// own are the disks of the worker that asks, which get the data that is new or leaves its machine. The result is nil if
// no disk has free space, or if only another worker could prove the data in time.
func (n *Demand) Target(own, all []Disk, unitBytes uint64, now time.Time) *Disk {
	search := &diskSearch{Demand: n, own: own, all: all, unitBytes: unitBytes, now: now}
	if n.At.Disk == "" {
		return search.forNewData()
	}
	home := DiskAt(all, n.At)
	if home.MustBeLeft(n.MoveTo) {
		return search.forMove(home)
	}
	destination := DiskAt(all, n.MovingTo)
	completesReplica := n.MovingTo.Disk != "" && destination != home
	if home == nil || completesReplica {
		return destination
	}
	growth := n.Units - min(n.Units, n.Reserved)
	if !home.hasSpaceFor(growth, unitBytes) {
		return nil
	}
	return home
}

// diskSearch chooses the disk for a new copy.
type diskSearch struct {
	*Demand
	own, all  []Disk
	unitBytes uint64
	now       time.Time
}

type diskFilter func(*Disk) bool

func (f diskFilter) and(other diskFilter) diskFilter {
	return func(disk *Disk) bool { return f(disk) && other(disk) }
}

func (s *diskSearch) forNewData() *Disk {
	placement := s.Placement
	if s.IsRecovery || s.MoveTo != "" {
		placement = s.MoveTo
	}
	if s.Dir != "" { // the operator has chosen the disk
		innermost := longestPathAbove(s.own, s.Dir)
		return s.leastUsed(s.own, func(disk *Disk) bool {
			ownsDir := len(disk.Status.Path) == innermost && disk.Has(s.Dir)
			return ownsDir && disk.Place.Matches(placement)
		})
	}
	return s.preferInTime(AllowedBy(placement, s.all), func(isAllowed diskFilter) *Disk {
		return s.leastUsed(s.own, isAllowed)
	})
}

// forMove prefers the disk on which the move has begun, and then the disks of the worker that has the data.
func (s *diskSearch) forMove(from *Disk) *Disk {
	begun := DiskAt(s.all, s.MovingTo)
	if begun.Writable() && begun.Expected(s.now) && !begun.MustBeLeft(s.MoveTo) {
		return begun
	}
	isDestination := AllowedBy(cmp.Or(s.MoveTo, from.DrainTo), s.all)
	mayReceive := func(disk *Disk) bool {
		isAvoided := disk.Place.Worker != from.Place.Worker && slices.Contains(s.Avoid, disk.Place.Worker)
		return isDestination(disk) && !from.DrainTakes(disk) && !isAvoided
	}
	var isNeighbour diskFilter = func(disk *Disk) bool {
		return disk.Place.Worker == from.Place.Worker && from.Expected(s.now)
	}
	return s.preferInTime(mayReceive, func(isAllowed diskFilter) *Disk {
		if neighbour := s.leastUsed(s.all, isNeighbour.and(isAllowed)); neighbour != nil {
			return neighbour
		}
		return s.leastUsed(s.own, isAllowed)
	})
}

// preferInTime accepts late proofs only if it finds no allowed disk that avoids them. A late identity still earns in
// every second epoch, and the drain of a dying disk must not wait for faster hardware.
func (s *diskSearch) preferInTime(isAllowed diskFilter, choose func(diskFilter) *Disk) *Disk {
	first := choose(isAllowed)
	if first == nil || s.IsLateOn == nil {
		return first
	}
	if !s.IsLateOn(first) { // the usual case needs only one forecast
		return first
	}
	isInTime := isAllowed.and(func(disk *Disk) bool { return disk.Expected(s.now) && !s.IsLateOn(disk) })
	if inTime := choose(isInTime); inTime != nil {
		return inTime
	}
	if s.isInTimeElsewhere(isAllowed, isInTime) {
		return nil
	}
	return first
}

// maxComparedWorkers bounds the forecasts for one choice, which must end within a worker's request.
const maxComparedWorkers = 16

// isInTimeElsewhere looks for a disk that is in time, on the workers that have the least used disks.
func (s *diskSearch) isInTimeElsewhere(isAllowed, isInTime diskFilter) bool {
	compared := make(map[string]bool)
	isOpen := isAllowed.and(func(disk *Disk) bool { return !compared[disk.Place.Worker] })
	for range maxComparedWorkers {
		next := s.leastUsed(s.all, isOpen)
		if next == nil {
			return false
		}
		var isOnWorker diskFilter = func(disk *Disk) bool { return disk.Place.Worker == next.Place.Worker }
		if s.leastUsed(s.all, isOnWorker.and(isInTime)) != nil {
			return true
		}
		compared[next.Place.Worker] = true
	}
	return false
}

// leastUsed returns the best allowed disk with free space; nil if there is none. It calls isAllowed last, because that
// may compute a forecast.
func (s *diskSearch) leastUsed(disks []Disk, isAllowed diskFilter) (best *Disk) {
	for i := range disks {
		disk := &disks[i]
		if best != nil && !disk.isLessUsedThan(best) {
			continue
		}
		if disk.hasSpaceFor(max(1, s.Units), s.unitBytes) && isAllowed(disk) {
			best = disk
		}
	}
	return best
}

// isLessUsedThan prefers a disk to which nothing is written, so that copies run side by side. Then it prefers less
// data, because the time of the proofs grows with it. The new copy of a move is unused until the move ends.
func (d *Disk) isLessUsedThan(other *Disk) bool {
	if d.IsBeingWritten != other.IsBeingWritten {
		return other.IsBeingWritten
	}
	return d.Units+d.UnusedUnits < other.Units+other.UnusedUnits
}

// AllowedBy returns the test for the disks on which a placement allows new labels. A system disk is allowed only if the
// placement matches no data disk, not even a full or a dead one, because a full system disk stops the whole machine.
func AllowedBy(placement string, all []Disk) func(*Disk) bool {
	hasDataDisk := slices.ContainsFunc(all, func(disk Disk) bool {
		return disk.Name != "" && !disk.Status.System && disk.Place.Matches(placement)
	})
	return func(disk *Disk) bool {
		isProtected := disk.Status.System && hasDataDisk
		return !isProtected && disk.Place.Matches(placement)
	}
}

// longestPathAbove returns the length of the path of the innermost disk that has a directory. Mounts can be nested.
func longestPathAbove(disks []Disk, dir string) (length int) {
	for i := range disks {
		if disks[i].Has(dir) {
			length = max(length, len(disks[i].Status.Path))
		}
	}
	return length
}

func (d *Disk) hasSpaceFor(units uint32, unitBytes uint64) bool {
	return d.FreeForData(unitBytes)/unitBytes >= uint64(units)
}
