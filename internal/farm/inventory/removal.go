package inventory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/post"
)

// Removal says whether a draining disk can be removed.
type Removal struct {
	// Left are the bytes that only this disk has, as far as is verified. The disk can be removed only if that is 0.
	Left uint64
	// Obstacle describes what the drain does not move by itself; empty if there is nothing.
	Obstacle string
	// Verifying counts the copies that have moved, and wait only for the verification of the new ones.
	Verifying int
}

// notEmpty is the least Removal.Left of a disk that must stay, also if the reason has no size in bytes.
const notEmpty = 1

// The advice for a copy that the node does not take off its disk.
const (
	bringBackAdvice = `bring that disk back, or give it up with "smeshery disk forget DISK"`
	byHandAdvice    = "to empty the disk anyway, move that directory to another disk by hand"
)

// Removal returns what keeps one of the farm's disks from being removed. plans must have all identities with data on
// that disk.
func (f *Farm) Removal(disk *farm.Disk, plans []*Plan) Removal {
	removal := Removal{Obstacle: worstObstacle(disk, plans)}
	for _, p := range plans {
		removal.Left += p.bytesLeftOn(disk)
		for _, c := range p.neededCopiesOn(disk) {
			if c.Need == AwaitsVerification {
				removal.Verifying++
			}
		}
	}
	if dependent := cmp.Or(borrowerOf(disk, plans), f.neighbourOnDevice(disk, plans)); dependent != "" {
		removal.Left = max(removal.Left, notEmpty)
		removal.Obstacle = dependent
	}
	if removal.Left == 0 && f.mayHaveUnknownData(disk) {
		return Removal{Left: notEmpty, Obstacle: "the known data has moved, but the disk cannot be searched for more"}
	}
	if key := disk.Status.KeyFile; key != "" && disk.Available() {
		removal.Left = max(removal.Left, notEmpty)
		removal.Obstacle = cmp.Or(removal.Obstacle, key+" may be a private key, which is not copied; back it up, "+
			"and move it off the disk once no node uses it there")
	}
	return removal
}

// borrowerOf describes a needed copy on another disk that has files on this one; empty if there is none.
func borrowerOf(disk *farm.Disk, plans []*Plan) string {
	for _, p := range plans {
		for _, c := range p.Copies {
			if c.borrowsFrom(disk) && c.Need == Needed {
				return fmt.Sprintf(`%s on %s has label files that are mounted from this disk; move its identity to `+
					`one disk with "smeshery identity move IDENTITY PLACE"`, c.Dir, c.Place)
			}
		}
	}
	return ""
}

// neighbourOnDevice describes another disk on the same physical device that has needed data; empty if there is none.
func (f *Farm) neighbourOnDevice(disk *farm.Disk, plans []*Plan) string {
	for i := range f.Disks {
		other := &f.Disks[i]
		if other.Name == disk.Name || !other.Mounted || !disk.DrainTakes(other) {
			continue
		}
		hasData := other.Identities > 0 || other.UnusedBytes > 0
		hasDataLeft := func(p *Plan) bool { return p.bytesLeftOn(other) > 0 }
		switch {
		case hasData && !other.Draining:
			return fmt.Sprintf("%s is on the same physical device, and has PoST data; drain it too", other.Place)
		case other.Draining && slices.ContainsFunc(plans, hasDataLeft):
			return fmt.Sprintf("%s is on the same physical device, and is not drained yet", other.Place)
		}
	}
	return ""
}

// mayHaveUnknownData reports whether the scan of a disk is missing, incomplete or outdated.
func (f *Farm) mayHaveUnknownData(disk *farm.Disk) bool {
	fullyScanned := disk.Listed && disk.Status.Warning == ""
	// A worker that runs without the disk has given it up on purpose, so the last scan stands.
	workerLost := disk.Available() && !f.isReachable(disk) && !disk.WorkerRuns
	return !fullyScanned || workerLost
}

// bytesLeftOn returns how much of the identity's data still has to leave a disk.
func (p *Plan) bytesLeftOn(disk *farm.Disk) uint64 {
	var left uint64
	for _, c := range p.neededCopiesOn(disk) {
		if c.Need == AwaitsVerification {
			left += notEmpty
		} else {
			left += max(notEmpty, c.Bytes)
		}
	}
	if p.Home != disk {
		return left
	}

	// Data that should be on the home counts in full, even if no scan has found a copy of it.
	expectedHere := p.isMoving() || p.awaitsScan
	if p.Used == nil && expectedHere {
		left += max(notEmpty, p.farm.bytes(p.Units))
	}
	if left == 0 {
		return 0
	}

	// The progress of the move counts, but progress alone never empties the disk.
	moved := min(left, p.OpenInit().Done*post.LabelSize)
	return max(notEmpty, left-moved)
}

// worstObstacle describes one needed copy on a disk that no move takes away; empty if there is none. A used copy is
// worse than any other.
func worstObstacle(disk *farm.Disk, plans []*Plan) string {
	var used, other string
	for _, p := range plans {
		if p.AwaitsSource && p.Home == disk {
			used = p.Dir + ": " + p.Change
		}
		if p.isMoving() {
			continue
		}
		for _, c := range p.neededCopiesOn(disk) {
			if c == p.Used {
				used = fmt.Sprintf("%s is the only good copy of its identity: %s%s", c.Dir, p.Change, p.wayOff(c))
			} else if other == "" && c.Need != AwaitsVerification {
				other = fmt.Sprintf("%s is still needed: %s%s", c.Dir, c.NeededBecause, p.wayOff(c))
			}
		}
	}
	return cmp.Or(used, other)
}

// wayOff returns the end of a sentence, with advice for a copy that no verification is going to make spare. It is empty
// for other copies, and for files that the used copy may lead to.
func (p *Plan) wayOff(c *Copy) string {
	isReplaceable := p.Complete && p.Used != nil && c != p.Used
	if isReplaceable {
		hasOtherLabels := c.Invalid || c.Commitment != p.Commitment || c.Extent > p.farm.bytes(p.Units)
		if !hasOtherLabels || mayBeSameFiles(c, p.Used) {
			return ""
		}
	}
	if !c.Reachable {
		return "; " + bringBackAdvice
	}
	return "; " + byHandAdvice
}

func (p *Plan) neededCopiesOn(disk *farm.Disk) (needed []*Copy) {
	for _, c := range p.Copies {
		if c.On == disk && c.Need != Spare {
			needed = append(needed, c)
		}
	}
	return needed
}

// isMoving reports whether the data leaves its home without an operator's help.
func (p *Plan) isMoving() bool { return p.isLeavingHome() && (p.ByCopying || p.hasWork()) }
