package inventory

import (
	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// move gives the data of a drained disk a copy that stays.
func (p *Plan) move() {
	if c := p.largest(func(c *Copy) bool { return p.stays(c) && p.whole(c) }); c != nil {
		p.Change = "moving to " + c.Place + ", once its copy there is verified and no proof is running"
		p.ByCopying = true
		return
	}
	w, from := p.destination()
	if !p.local() && (from == nil || !from.Complete) {
		p.Change = "it does not work on this node, so its labels are not computed on another disk"
		return
	}
	w.Source = (read.Location{Disk: p.Disk, Dir: p.Dir})
	if from != nil {
		w.Source = read.Location{Disk: from.Disk, Dir: from.Dir}
		p.ByCopying = true
	}
	if w.Kind == contract.PostRepair && (from == nil || from.Verified == nil) { // it may have the same damage
		w.Source = read.Location{}
	}
	p.Work = w
	p.requested = p.Commitment == wire.ATXID{}
	p.Change = "moving to " + w.Target.Place
	if w.Target.Disk == "" {
		p.Change = "its disk is drained; it waits for its turn to move"
	}
}

func (p *Plan) stays(c *Copy) bool {
	return p.sibling(c) && !c.On.Draining && c.On.Expected(p.farm.Now)
}
func (p *Plan) whole(c *Copy) bool { return p.sibling(c) && c.sound() && c.Units >= p.Units }

// sourceFor returns the copy from which a disk can get the labels within its machine; nil if there is none.
func (p *Plan) sourceFor(d *read.Disk) *Copy {
	return p.best(func(c *Copy) bool {
		return d != nil && (c == p.Used && !c.Invalid || p.whole(c)) && c.On.CopiesTo(d, p.farm.Now)
	}, func(c *Copy) []int64 { return []int64{flag(c.Verified != nil), flag(c == p.Used)} })
}

// destination returns the work of a move, and its source. It prefers copying to computing, and then what was begun.
func (p *Plan) destination() (w read.Work, from *Copy) {
	f, t := p.farm, p.OpenInit()
	w = read.Work{Kind: contract.PostInit, Units: p.Units}
	goal := p.best(func(c *Copy) bool { return p.stays(c) && p.completable(c, p.Units) },
		func(c *Copy) []int64 { return []int64{flag(p.sourceFor(c.On) != nil), int64(p.Stored(c))} })
	switch begun := read.DiskAt(f.Disks, t.Target); {
	case goal != nil && goal.Complete && goal.Units >= p.Units:
		w, from = read.Work{Kind: contract.PostRepair, Target: goal.Location}, p.sourceFor(goal.On)
	case goal != nil:
		w.Target, from = goal.Location, p.sourceFor(goal.On)
	case t.Running && t.Target.Dir == "" && begun.Writable(): // no scan has found it yet
		w.Target, from = t.Target, p.sourceFor(begun)
	}
	for _, c := range append([]*Copy{p.Used}, p.Copies...) {
		if from != nil || c == nil || !c.On.Draining {
			continue
		}
		demand := p.Demand()
		demand.At = c.Location
		to := demand.Target(nil, f.Disks, f.Unit, f.Now)
		if from = p.sourceFor(to); from == nil {
			continue
		}
		// Beside the used copy, the disk is chosen when its turn comes.
		w = (read.Work{Kind: contract.PostInit, Units: p.Units})
		if c != p.Used {
			w.Target = to.Location()
		}
	}
	return w, from
}

// Demand returns what a new copy of the data requires of a disk.
func (p *Plan) Demand() *read.Demand {
	return &read.Demand{Units: p.Units, Placement: p.Observed.Options.Placement, At: p.Location}
}

// completable reports whether a copy can get all labels of a size, and loses none by that.
func (p *Plan) completable(c *Copy, units uint32) bool {
	f, size := p.farm, p.farm.bytes(units)
	switch {
	case !c.On.Writable():
		return false
	case c.Complete && c.Units >= units:
		return len(c.Wrong) > 0
	case c.Units > units, c.Units < units && c.Extent > size:
		return false
	}
	return c.Bytes+c.On.Status.Free >= size && f.bytes(max(c.Units, c.Growing))+c.On.Room(f.Unit) >= size
}
