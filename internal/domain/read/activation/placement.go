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
}

// Target returns the disk to which the labels are written; nil if no disk has free space. all are the disks of all
// workers. own are the disks of the worker that asks, which get the data that is new or leaves its machine.
func (n *Demand) Target(own, all []Disk, unitBytes uint64, now time.Time) *Disk {
	if n.At.Disk == "" {
		return n.Choose(own, unitBytes)
	}
	home := DiskAt(all, n.At)
	if home.MustBeLeft(n.MoveTo) {
		return n.targetOfMove(home, own, all, unitBytes, now)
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

// targetOfMove prefers the disk on which the move has begun, and then the disks of the worker that has the data.
func (n *Demand) targetOfMove(from *Disk, own, all []Disk, unitBytes uint64, now time.Time) *Disk {
	begun := DiskAt(all, n.MovingTo)
	if begun.Writable() && begun.Expected(now) && !begun.MustBeLeft(n.MoveTo) {
		return begun
	}
	mayReceive := func(disk *Disk) bool {
		isAvoided := disk.Place.Worker != from.Place.Worker && slices.Contains(n.Avoid, disk.Place.Worker)
		return disk.Place.Matches(cmp.Or(n.MoveTo, from.DrainTo)) && !from.DrainTakes(disk) && !isAvoided
	}
	isNeighbour := func(disk *Disk) bool {
		return from.Expected(now) && disk.Place.Worker == from.Place.Worker && mayReceive(disk)
	}
	if neighbour := n.leastFilled(all, unitBytes, isNeighbour); neighbour != nil {
		return neighbour
	}
	return n.leastFilled(own, unitBytes, mayReceive)
}

// Choose returns the disk for new data; nil if no disk has free space.
func (n *Demand) Choose(disks []Disk, unitBytes uint64) *Disk {
	placement := n.Placement
	if n.IsRecovery || n.MoveTo != "" {
		placement = n.MoveTo
	}
	innermost := longestPathAbove(disks, n.Dir)
	return n.leastFilled(disks, unitBytes, func(disk *Disk) bool {
		ownsDir := len(disk.Status.Path) == innermost && disk.Has(n.Dir)
		return disk.Place.Matches(placement) && (n.Dir == "" || ownsDir)
	})
}

// leastFilled returns the allowed disk with free space that has the least data, because the time of a disk's proofs
// grows with its data; nil if there is none.
func (n *Demand) leastFilled(disks []Disk, unitBytes uint64, isAllowed func(*Disk) bool) (best *Disk) {
	for i := range disks {
		disk := &disks[i]
		if !isAllowed(disk) || !disk.hasSpaceFor(max(1, n.Units), unitBytes) {
			continue
		}
		if best == nil || disk.Units < best.Units {
			best = disk
		}
	}
	return best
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
