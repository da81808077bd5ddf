package inventory

import (
	"slices"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/shell"
)

// A verification shows that a copy is there now, but not that it stays. A scan also finds the copies in a recycle bin,
// in a snapshot and in a backup, which other programs remove by themselves. An identity may prove with such a copy
// while it has no better one. But no move leads to it, and no other copy is given up for it.

// isDependable reports whether other copies may be given up for this one.
func (p *Plan) isDependable(c *Copy) bool { return c.Adopted || p.isWhereNodeWrites(c) }

// isWhereNodeWrites reports whether a copy is in a directory in which the node would write it: ID, ID-2, ID-3, … at the
// top of a disk that can be written. The top itself lasts as long as these.
func (p *Plan) isWhereNodeWrites(c *Copy) bool {
	below, isOnDisk := strings.CutPrefix(c.Dir, c.On.Status.Path)
	if !isOnDisk || c.On.Status.ReadOnly {
		return false
	}
	suffix, hasID := strings.CutPrefix(strings.TrimLeft(below, `/\`), p.Observed.Node.String())
	_, numberErr := strconv.ParseUint(strings.TrimPrefix(suffix, "-"), 10, 32)
	return below == "" || hasID && (suffix == "" || numberErr == nil)
}

// hasEarnedAdoption reports whether the identity has proved with the used copy, and not as a substitute for another.
func (p *Plan) hasEarnedAdoption() bool {
	if p.Used == nil || p.Used.Adopted || !p.Used.Preferred {
		return false
	}
	isSubstituted := func(c *Copy) bool {
		isBeingGivenUp := c.Deletable > 0 || c.On.Draining
		return c != p.Used && c.Bytes > 0 && (isBeingGivenUp || p.isDependable(c))
	}
	return p.isWhereNodeWrites(p.Used) || !slices.ContainsFunc(p.Copies, isSubstituted)
}

// AwaitsAdoption reports whether the identity already uses a copy that is not dependable, and is to stay on it. A
// request to drain, move or prune adopts that copy, so its dry run must name it.
func (p *Plan) AwaitsAdoption() bool {
	stays := p.Used != nil && p.Used.Used && !p.Used.Leaving
	return stays && !p.isDependable(p.Used)
}

// whyNotDependable explains why a redundant copy is kept beside the used copy.
func (p *Plan) whyNotDependable(c *Copy) string {
	command := "smeshery disk prune " + shell.Quote(c.Place)
	if c.On.Draining {
		command = drainCommand(c.On)
	}
	return "the active copy is " + p.Used.Dir + " on " + p.Used.Place + ", which the node did not write; " +
		`if nothing else will remove that directory, confirm it with "` + command + `"`
}

// Arrived returns the existing copy to which a move leads; nil if the move needs another.
func (p *Plan) Arrived() *Copy { return p.arrivedReplica() }

// PassedOver returns the largest copy that a move would use or complete if it were dependable; nil if there is none.
func (p *Plan) PassedOver() *Copy {
	return p.largest(func(c *Copy) bool {
		isUseful := c.Bytes > 0 && p.isReplica(c) && p.isOnRemainingDisk(c)
		return isUseful && !p.isDependable(c) && !p.Work.Target.Covers(c.Location)
	})
}

// preferDependable favours a dependable copy that was tested. During a move, the current copy is as good as that.
func (p *Plan) preferDependable(current *Copy) preference {
	return prefer(func(c *Copy) bool {
		if c == current {
			return c.Leaving || p.isDependable(c)
		}
		return p.isDependable(c) && c.wasTested()
	})
}
