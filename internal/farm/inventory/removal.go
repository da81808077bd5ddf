package inventory

import (
	"cmp"
	"fmt"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
)

// whyNeeded returns why a copy must not be deleted; empty if deleting it loses no label.
func (p *Plan) whyNeeded(c *Copy) string {
	used := p.Used
	switch {
	case c.Invalid:
		return "it is not known which labels it has"
	case c == used:
		return "it is the best copy of its labels"
	case p.Work.Target.Covers(c.Location):
		return "the node works on it"
	case c.Bytes == 0:
		return ""
	case !p.isUsedCopyAtHand():
		return "no complete copy is available"
	case c.Commitment != used.Commitment:
		return "it has another commitment than the copy in use"
	case c.Extent > p.farm.bytes(used.Units):
		return fmt.Sprintf(`it has labels beyond the %d units of the copy in use; let the identity grow, `+
			`or delete them with "smeshery post reset"`, used.Units)
	case mayBeSameFiles(c, used):
		return "it may be the same files as the copy in use on " + used.Place
	case used.On.Draining:
		return "the copy in use is on a drained disk"
	case !used.isVerified() || used.Due:
		return "the copy in use on " + used.Place + " is not verified yet"
	default:
		return ""
	}
}

// isUsedCopyAtHand reports whether the used copy is complete, and a running worker has found it in a scan.
func (p *Plan) isUsedCopyAtHand() bool {
	if p.Used == nil || !p.Complete {
		return false
	}
	return p.Used.Reachable && p.Used.On.Listed
}

// mayBeSameFiles reports whether two copies may be two paths to one directory.
func mayBeSameFiles(a, b *Copy) bool {
	sameOrigin := a.Origin != 0 && a.Origin == b.Origin
	oneDiskAtTwoPlaces := a.Disk == b.Disk && a.Place != b.Place
	return sameOrigin || oneDiskAtTwoPlaces
}

// Removal says whether a draining disk can be removed.
type Removal struct {
	// Left are the bytes that only this disk has, as far as is verified. The disk can be removed only if that is 0.
	Left uint64
	// Obstacle describes what the drain does not move by itself; empty if there is nothing.
	Obstacle string
}

// notEmpty is the least Removal.Left of a disk that must stay, also if the reason has no size in bytes.
const notEmpty = 1

// Removal returns what keeps one of the farm's disks from being removed. plans must have all identities with data on
// that disk.
func (f *Farm) Removal(disk *read.Disk, plans []*Plan) Removal {
	removal := Removal{Obstacle: worstObstacle(disk, plans)}
	for _, p := range plans {
		removal.Left += p.bytesLeftOn(disk)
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

// mayHaveUnknownData reports whether the scan of a disk is missing, incomplete or outdated.
func (f *Farm) mayHaveUnknownData(disk *read.Disk) bool {
	fullyScanned := disk.Listed && disk.Status.Warning == ""
	workerLost := disk.Available() && !f.isReachable(disk)
	return !fullyScanned || workerLost
}

// bytesLeftOn returns how much of the identity's data still has to leave a disk.
func (p *Plan) bytesLeftOn(disk *read.Disk) uint64 {
	var left uint64
	for _, c := range p.neededCopiesOn(disk) {
		left += max(notEmpty, c.Bytes)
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
func worstObstacle(disk *read.Disk, plans []*Plan) string {
	var used, other string
	for _, p := range plans {
		if p.isMoving() {
			continue
		}
		for _, c := range p.neededCopiesOn(disk) {
			if c == p.Used {
				used = fmt.Sprintf("%s is the only good copy of its identity: %s", c.Dir, p.Change)
			} else if other == "" {
				other = fmt.Sprintf("%s is still needed: %s", c.Dir, c.NeededBecause)
			}
		}
	}
	return cmp.Or(used, other)
}

func (p *Plan) neededCopiesOn(disk *read.Disk) (needed []*Copy) {
	for _, c := range p.Copies {
		if c.On == disk && c.NeededBecause != "" {
			needed = append(needed, c)
		}
	}
	return needed
}

// isMoving reports whether the data leaves its draining home without an operator's help.
func (p *Plan) isMoving() bool { return p.isHomeDraining() && (p.ByCopying || p.hasWork()) }
