package activation

import (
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
	// At is where the data is placed already, and Reserved the units that count there. MovingTo receives it.
	At, MovingTo Location
	Reserved     uint32
}

// Target returns the disk to which the labels are written; nil if no disk has room. all are the disks of all workers.
// own are the disks of the worker that asks, which get the data that is new or cannot be copied.
func (n *Demand) Target(own, all []Disk, unitBytes uint64, now time.Time) *Disk {
	if n.At.Disk == "" {
		return n.Choose(own, unitBytes)
	}
	home := DiskAt(all, n.At)
	if home != nil && home.Draining {
		return n.targetOfMove(home, own, all, unitBytes, now)
	}
	destination := DiskAt(all, n.MovingTo)
	completesReplica := n.MovingTo.Disk != "" && destination != home
	if home == nil || completesReplica {
		return destination
	}
	growth := n.Units - min(n.Units, n.Reserved)
	if !home.hasRoomFor(growth, unitBytes) {
		return nil
	}
	return home
}

// targetOfMove prefers the disk on which the move has begun, and then the disks to which the labels can be copied.
func (n *Demand) targetOfMove(from *Disk, own, all []Disk, unitBytes uint64, now time.Time) *Disk {
	if begun := DiskAt(all, n.MovingTo); begun.Writable() && begun.Expected(now) {
		return begun
	}
	newCopy := Demand{Units: n.Units} // with its placement, the data could never leave that disk or that machine
	neighbours := slices.DeleteFunc(slices.Clone(all), func(disk Disk) bool { return !from.CopiesTo(&disk, now) })
	if neighbour := newCopy.Choose(neighbours, unitBytes); neighbour != nil {
		return DiskAt(all, neighbour.Location()) // callers need the element of all, and not of its clone
	}
	return newCopy.Choose(own, unitBytes)
}

// Choose returns the disk for new data; nil if no disk has room. It is the disk with the least data, because the time
// of a disk's proofs grows with its data.
func (n *Demand) Choose(disks []Disk, unitBytes uint64) (best *Disk) {
	innermost := longestPathAbove(disks, n.Dir)
	for i := range disks {
		disk := &disks[i]
		ownsDir := len(disk.Status.Path) == innermost && disk.Has(n.Dir)
		fitsPlacement := n.IsRecovery || disk.Place.Matches(n.Placement)
		allowed := fitsPlacement && (n.Dir == "" || ownsDir)
		if !allowed || !disk.hasRoomFor(max(1, n.Units), unitBytes) {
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

func (d *Disk) hasRoomFor(units uint32, unitBytes uint64) bool {
	return d.Room(unitBytes)/unitBytes >= uint64(units)
}
