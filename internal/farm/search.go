package farm

import (
	"cmp"
	"slices"
)

// obstacleOrder has the obstacles by how useful they are to an operator, the most useful last.
var obstacleOrder = []Obstacle{NoSpace, SystemDisk, SameDevice, ReadOnly}

// settled returns the placement of a request that has no choice of disks, because its data stays where it is or its
// new copy is begun.
func (s *State) settled(r *Request) (_ Placement, isSettled bool) {
	if r.At.Disk == "" {
		return Placement{}, false
	}
	home := DiskAt(s.Disks, r.At)
	target := DiskAt(s.Disks, r.Target)
	if home.MustBeLeft(r.MoveTo) {
		if !target.Writable() || !target.Expected(s.Now) || target.MustBeLeft(r.MoveTo) {
			return Placement{}, false
		}
		if r.Target.Dir == "" { // no scan has found the new copy yet, so it does not count on its disk
			return placementOn(target, r.Units, ""), true
		}
		return placementOn(target, 0, ""), true
	}

	completesReplica := r.Target.Disk != "" && target != home
	switch {
	case completesReplica && target != nil:
		return placementOn(target, 0, ""), true
	case completesReplica, home == nil:
		return Placement{Obstacle: NoSpace}, true
	}
	growth := r.Units - min(r.Units, r.Reserved)
	switch {
	case growth > 0 && !s.fits(home, growth):
		return Placement{Obstacle: NoSpace}, true
	case growth > 0 && home.Status.ReadOnly:
		return placementOn(home, 0, ReadOnly), true
	default:
		return placementOn(home, growth, ""), true
	}
}

func placementOn(disk *Disk, units uint32, obstacle Obstacle) Placement {
	return Placement{Disk: disk.Name, Place: disk.Place.String(), Units: units, Obstacle: obstacle}
}

// fits reports whether a disk has free space for some units, even if it is read-only.
func (s *State) fits(disk *Disk, units uint32) bool {
	return disk.Available() && !disk.Draining && disk.free(s.Unit)/s.Unit >= uint64(units)
}

// candidates returns the disks that may get a new copy for a request. If there are none, the placement says why.
func (s *State) candidates(r *Request) (found []*Disk, refusal Placement) {
	from := DiskAt(s.Disks, r.At)
	destination := r.destination(from)
	isAllowed := AllowedBy(destination, s.Disks)
	hasDir := r.Dir != "" && from == nil // a requested directory is on the disk that a move leaves
	refusal.Obstacle = NoSpace
	for i := range s.Disks {
		disk := &s.Disks[i]
		isUsable := disk.IsServedAt(s.Now) && s.fits(disk, max(1, r.Units))
		if !isUsable || !disk.Place.Matches(destination) || r.avoids(disk, from) || hasDir && !s.owns(disk, r.Dir) {
			continue
		}
		isProtected := !hasDir && !isAllowed(disk)
		obstacle := obstacleOf(disk, from, isProtected)
		if obstacle == "" {
			found = append(found, disk)
		} else if slices.Index(obstacleOrder, obstacle) > slices.Index(obstacleOrder, refusal.Obstacle) {
			refusal = placementOn(disk, 0, obstacle)
		}
	}
	return found, refusal
}

// obstacleOf returns what keeps a new copy off a disk with free space; empty if nothing does. With several obstacles it
// returns NoSpace, because removing one of them would not help. from is nil for new data.
func obstacleOf(disk, from *Disk, isProtected bool) Obstacle {
	var all []Obstacle
	if isProtected {
		all = append(all, SystemDisk)
	}
	if from != nil && from.DrainTakes(disk) {
		all = append(all, SameDevice)
	}
	if disk.Status.ReadOnly {
		all = append(all, ReadOnly)
	}
	switch len(all) {
	case 0:
		return ""
	case 1:
		return all[0]
	default:
		return NoSpace
	}
}

func (r *Request) avoids(disk, from *Disk) bool {
	return from != nil && disk.Place.Worker != from.Place.Worker && slices.Contains(r.Avoid, disk.Place.Worker)
}

// owns reports whether a disk is the innermost disk of its worker that has a directory. Mounts can be nested.
func (s *State) owns(disk *Disk, dir string) bool {
	if !disk.Has(dir) {
		return false
	}
	for i := range s.Disks {
		other := &s.Disks[i]
		isFurtherIn := other.Place.Worker == disk.Place.Worker && len(other.Status.Path) > len(disk.Status.Path)
		if isFurtherIn && other.Mounted && other.Has(dir) {
			return false
		}
	}
	return true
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

// byData puts the disk with less data first, because the time of the proofs grows with it. The new copy of a move is
// unused until the move ends.
func byData(a, b *Disk) int { return cmp.Compare(a.Units+a.UnusedUnits, b.Units+b.UnusedUnits) }
