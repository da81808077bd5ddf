package inventory

import (
	"cmp"
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// plan sets the work.
func (p *Plan) plan() {
	switch {
	case p.unknown && (p.farm.reachable(p.Home) || !p.Home.Draining):
		p.Work = p.OpenInit().Work
		p.requested = true
	case p.Home != nil && p.Home.Draining:
		p.move()
	case p.Reinitialize && p.Used != nil && p.Commitment != wire.ATXID{}: // that copy may be larger than the lost one
		p.Work = read.Work{Kind: contract.PostInit, Units: max(p.OpenInit().Units, p.Units), Target: p.Location}
		p.requested = !p.active() || !p.acceptable(p.Used)
	case !p.Complete && (p.UnavailableReason == "" || !p.Finished):
		p.Work = read.Work{Kind: contract.PostInit, Units: p.OpenInit().Units, Target: p.Location}
		p.requested = true
	case !p.Complete:
	case len(p.Used.Wrong) > 0:
		p.Work = read.Work{Kind: contract.PostRepair, Target: p.Location}
		p.copyFrom(func(c *Copy) bool { return c.Verified != nil })
	case p.active():
		p.resize()
	}
}

// local reports whether the identity works on this node, or may do so again.
func (p *Plan) local() bool {
	h := p.Observed
	return h.Step != "" && read.Step(h.Signing.State()) != read.StepRetired
}

// active reports whether the identity works on this node now.
func (p *Plan) active() bool {
	return p.local() && p.Observed.Signing.State().Works() && p.Observed.Step != read.StepStopped
}

// copyFrom gives work on the used copy the largest source that its worker has.
func (p *Plan) copyFrom(useful func(*Copy) bool) {
	from := p.largest(func(c *Copy) bool { return p.sibling(c) && c.On.CopiesTo(p.Home, p.farm.Now) && useful(c) })
	if from != nil {
		p.Work.Source = read.Location{Disk: from.Disk, Dir: from.Dir}
		p.ByCopying = true
	}
}

// Resizing returns what is reported about another size. If it deletes labels, those are the bytes on the disk,
// and the most that there can be when a running growth has stopped. Otherwise they are the bytes that are added, and 0.
func (p *Plan) Resizing(units uint32) (bytes, deletable uint64) {
	size := p.farm.bytes(units)
	if bytes = p.excess(units); bytes == 0 {
		return size - p.excess(0), 0
	}
	if t := p.OpenInit(); t.Units > max(units, p.Units) {
		return bytes, max(bytes, p.farm.bytes(t.Units)-size)
	}
	return bytes, bytes
}

// excess returns the bytes of labels that the used copy has beyond a size.
func (p *Plan) excess(units uint32) uint64 {
	has := p.farm.bytes(p.Units) // unfinished data changes its size only when it is complete
	if p.Used != nil {
		has = max(has, p.Stored(p.Used))
	}
	return has - min(has, p.farm.bytes(units))
}

// deletable returns the bytes that an operator has confirmed.
func (p *Plan) deletable() uint64 {
	if o := &p.Observed.Options; o.Shrink && o.Units > 0 && !p.ConfirmationSpent {
		return cmp.Or(o.Deletable, p.farm.bytes(p.Units-min(p.Units, o.Units)))
	}
	return 0
}

// resize gives complete data the requested size. The node's settings only ever ask for more.
func (p *Plan) resize() {
	h := p.Observed
	has := p.Units
	to := cmp.Or(h.Options.Units, max(h.DefaultUnits, has))
	switch excess := p.excess(to); {
	case excess > p.deletable():
		p.Unconfirmed = excess
		p.Undecided = true
		p.Change = fmt.Sprintf(`it has %s of labels beyond %d units, which are not deleted without a confirmation; `+
			`choose its size with "smeshery identity units"`, humanize.IBytes(excess), to)
	case h.ATXUnits == 0 && to != has: // it needs the size of the initial proof, which PoETs have accepted
		p.Change = fmt.Sprintf("it gets %d units after its first ATX", to)
	case h.ATXUnits == 0, (to > has || h.Options.Units == 0) && (p.awaitsLarger(to) || p.restoresLarger(to)):
	case to == has && h.Options.Units == 0 && has < p.FullUnits:
		p.Undecided = true
		p.Change = fmt.Sprintf(`it uses a copy with %d of its %d units; restore the larger one, or choose its size `+
			`with "smeshery identity units"`, has, p.FullUnits)
	case to == has && p.Growing == 0:
	default:
		p.Work = read.Work{Kind: contract.PostInit, Units: to, Target: p.Location, Deletable: p.deletable()}
		p.Change = fmt.Sprintf("shrinking from %d to %d units", max(has, p.Growing), to)
		if to > has {
			p.Change = fmt.Sprintf("growing from %d to %d units", has, to)
			p.copyFrom(func(c *Copy) bool { return c.Extent > p.farm.bytes(has) })
		}
	}
}

// awaitsLarger reports whether another copy has labels that a growth would compute.
func (p *Plan) awaitsLarger(to uint32) bool {
	c := p.best(func(c *Copy) bool {
		return p.sibling(c) && c.sound() && (c.Reachable && c.Units > p.Units ||
			!c.Reachable && !c.On.Draining && c.Bytes > p.Used.Bytes && to > p.Units)
	}, func(c *Copy) []int64 { return []int64{flag(c.Reachable), int64(c.Units)} })
	switch {
	case c == nil:
		return false
	case !c.Reachable:
		p.Change = fmt.Sprintf("it does not grow while %s, which has more of its labels, is not available; "+
			"drain that disk if it is lost", c.Place)
		return true
	case c.Verified != nil:
		p.Work = read.Work{Kind: contract.PostProve, Target: c.Location}
	}
	p.Change = fmt.Sprintf("its copy with %d units on %s is used after a sample and a trial proof", c.Units, c.Place)
	return true
}

// restoresLarger has a damaged copy of the full size completed or repaired, instead of growing its substitute.
func (p *Plan) restoresLarger(to uint32) bool {
	c := p.largest(func(c *Copy) bool {
		return p.sibling(c) && c.Reachable && c.Units > p.Units && c.Units <= min(to, p.FullUnits) &&
			c.Bytes > p.Used.Bytes && p.completable(c, c.Units)
	})
	if c == nil {
		return false
	}
	p.Work = (read.Work{Kind: contract.PostRepair, Target: c.Location})
	if !c.Complete {
		p.Work.Kind = contract.PostInit
		p.Work.Units = c.Units
	}
	p.Change = fmt.Sprintf("its damaged copy with %d units on %s is restored", c.Units, c.Place)
	return true
}
