package inventory

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/post"
)

// Copy is a directory with labels, together with its disk.
type Copy struct {
	*farm.Copy
	// On is its disk, and never nil.
	On *farm.Disk
	// Reachable is set if a running worker can read it.
	Reachable bool
	// Leaving is set if the identity must not stay on it, because of a drain or a move.
	Leaving bool

	Need Need
	// NeededBecause explains each Need but Spare to an operator.
	NeededBecause string
}

// isHealthy reports whether a copy is complete, and its last sample or proof has not failed.
func (c *Copy) isHealthy() bool { return c.Complete && c.Failure == "" }

func (c *Copy) isVerified() bool { return c.Verified != nil }

// hasAllFiles reports whether a copy is complete, and has at least a size.
func (c *Copy) hasAllFiles(units uint32) bool { return c.Complete && c.Units >= units }

// asSource returns a location in the form of Work.Source, which has no place.
func asSource(at farm.Location) farm.Location { return farm.Location{Disk: at.Disk, Dir: at.Dir} }

// isReplica reports whether a copy is not the used copy, but has the same labels, or some of them. A
// claim is no replica.
func (p *Plan) isReplica(c *Copy) bool {
	return c != p.Used && !c.Invalid && c.Commitment == p.Commitment && !p.isClaim(c)
}

// isFullReplica reports whether a replica is healthy, and has all labels of the used copy.
func (p *Plan) isFullReplica(c *Copy) bool {
	return p.isReplica(c) && c.isHealthy() && c.Units >= p.Units
}

// storedBytes returns the size of a copy's labels. While a task writes them, its heartbeat is newer than the last scan.
func (p *Plan) storedBytes(c *Copy) uint64 {
	task := p.OpenInit()
	if !task.Running || !task.Target.Covers(c.Location) {
		return c.Bytes
	}
	written := min(task.Done*post.LabelSize, p.farm.bytes(task.Units))
	return max(c.Bytes, written)
}

// canRestore reports whether a task can give a copy all labels of a size, without deleting any label.
func (f *Farm) canRestore(c *Copy, units uint32) bool {
	if !c.On.Writable() {
		return false
	}
	if c.hasAllFiles(units) {
		return len(c.Wrong) > 0 // a repair must know where the damage is
	}
	size := f.bytes(units)
	hasGrownBeyond := c.Units < units && c.Extent > size
	if c.Units > units || hasGrownBeyond {
		return false // the task would cut off the labels beyond the size
	}
	// Free is the space that the disk has now. FreeForData is what remains once all data on it is complete.
	reserved := f.bytes(max(c.Units, c.Growing))
	fitsNow := c.Bytes+c.On.Status.Free >= size
	fitsBesideReservations := reserved+c.On.FreeForData(f.Unit) >= size
	return fitsNow && fitsBesideReservations
}

// restoration returns the task that gives a copy all labels of a size: a repair if it has all files, and otherwise an
// initialization, which adds the missing files.
func restoration(c *Copy, units uint32) farm.Work {
	if c.hasAllFiles(units) {
		return farm.Work{Kind: contract.PostRepair, Target: c.Location}
	}
	return farm.Work{Kind: contract.PostInit, Units: units, Target: c.Location}
}
