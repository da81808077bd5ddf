package inventory

import (
	"cmp"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
)

// planResize gives complete data the requested size, or says what that waits for.
func (p *Plan) planResize() {
	requested := p.requestedUnits()
	if excess := p.bytesBeyond(requested); excess > p.confirmedBytes() {
		p.askForConfirmation(requested, excess)
		return
	}

	// The first ATX needs the size of the initial proof, which PoETs have accepted.
	hasATX := p.Observed.ATXUnits > 0
	if !hasATX {
		if requested != p.Units {
			p.Change = fmt.Sprintf("it will get %s after its first ATX", english.Plural(int(requested), "unit", ""))
		}
		return
	}

	sizeWasChosen := p.Observed.Options.Units > 0
	mayGetLarger := requested > p.Units || !sizeWasChosen
	if mayGetLarger {
		if planned := p.planSwitchToLargerReplica(requested); planned {
			return
		}
	}

	usesSmallerSubstitute := p.Units < p.FullUnits
	switch {
	case requested > p.Units:
		p.planGrowth(requested)
	case usesSmallerSubstitute && !sizeWasChosen:
		p.askForSize()
	case requested < p.Units, p.Growing > 0: // a growth that is no longer requested is undone, too
		p.Work = p.resizeTo(requested)
		p.Change = fmt.Sprintf("shrinking from %d to %s",
			max(p.Units, p.Growing), english.Plural(int(requested), "unit", ""))
	}
}

// requestedUnits returns the size that an operator has chosen for the identity. Without such a choice, the node's
// settings apply, which can only make the data larger.
func (p *Plan) requestedUnits() uint32 {
	return cmp.Or(p.Observed.Options.Units, max(p.Observed.DefaultUnits, p.Units))
}

func (p *Plan) askForConfirmation(requested uint32, excess uint64) {
	p.Unconfirmed = excess
	p.Undecided = true
	p.Change = fmt.Sprintf("it has %s of labels beyond %d units, which are not deleted without confirmation; "+
		"choose its size with %s", humanize.IBytes(excess), requested, p.commandFor("units UNITS"))
}

func (p *Plan) askForSize() {
	p.Undecided = true
	p.Change = fmt.Sprintf(`it uses a copy with %d of its %d units; restore the larger one, or choose its size `+
		`with %s`, p.Units, p.FullUnits, p.commandFor("units UNITS"))
}

func (p *Plan) planGrowth(requested uint32) {
	p.Work = p.resizeTo(requested)
	p.Change = fmt.Sprintf("growing from %d to %d units", p.Units, requested)
	hasFurtherLabels := func(c *Copy) bool { return c.Extent > p.farm.bytes(p.Units) }
	p.copyFromReplica(hasFurtherLabels)
}

func (p *Plan) resizeTo(units uint32) farm.Work {
	return farm.Work{Kind: contract.PostInit, Units: units, Target: p.Location, Deletable: p.confirmedBytes()}
}

// planSwitchToLargerReplica avoids computing labels that a replica already has. Such a replica is tested, waited for or
// restored, so that a later decision can use it. The result is false if there is no such replica.
func (p *Plan) planSwitchToLargerReplica(requested uint32) (planned bool) {
	// The size is only the worker's word. After a right sample, a trial proof must confirm it.
	p.try(func(c *Copy) bool { return c.Units > p.Units && c.isHealthy() && c.isVerified() })
	if c := p.largerReachableReplica(); c != nil {
		p.Change = fmt.Sprintf("its copy with %d units on %s will be used after a sample check and a trial proof",
			c.Units, c.Place)
		return true
	}
	if c := p.largerAbsentReplica(); c != nil && requested > p.Units {
		p.Change = fmt.Sprintf("it cannot grow while %s, which has more of its labels, is unavailable; "+
			"drain that disk if it is lost", c.Place)
		return true
	}
	if c := p.largerDamagedReplica(requested); c != nil {
		p.Work = restoration(c, c.Units)
		p.Change = fmt.Sprintf("its damaged copy with %d units on %s is being restored", c.Units, c.Place)
		return true
	}
	return false
}

func (p *Plan) largerReachableReplica() *Copy {
	return p.largestHealthyReplica(func(c *Copy) bool { return c.Reachable && c.Units > p.Units })
}

func (p *Plan) largerAbsentReplica() *Copy {
	return p.largestHealthyReplica(func(c *Copy) bool {
		mayReturn := !c.Reachable && !c.On.Draining
		return mayReturn && c.Bytes > p.Used.Bytes
	})
}

func (p *Plan) largestHealthyReplica(qualifies func(*Copy) bool) *Copy {
	return p.best(
		func(c *Copy) bool { return p.isReplica(c) && c.isHealthy() && qualifies(c) },
		preferMost(func(c *Copy) uint32 { return c.Units }))
}

// largerDamagedReplica returns a replica that is worth restoring, up to a size that the identity has had before.
func (p *Plan) largerDamagedReplica(requested uint32) *Copy {
	return p.largest(func(c *Copy) bool {
		if !p.isReplica(c) || !c.Reachable {
			return false
		}
		larger := c.Units > p.Units && c.Bytes > p.Used.Bytes
		tooLarge := c.Units > min(requested, p.FullUnits)
		return larger && !tooLarge && p.farm.canRestore(c, c.Units)
	})
}

// Resizing returns what operators are told before they choose another size. For a growth, bytes are added, and
// deletable is 0. For a shrink, bytes would be deleted now. deletable is then the amount to confirm, which also covers
// what an open growth may still write before it stops.
func (p *Plan) Resizing(units uint32) (bytes, deletable uint64) {
	size := p.farm.bytes(units)
	excess := p.bytesBeyond(units)
	if excess == 0 {
		return size - p.presentBytes(), 0
	}
	if growth := p.OpenInit(); growth.Units > max(units, p.Units) {
		return excess, max(excess, p.farm.bytes(growth.Units)-size)
	}
	return excess, excess
}

// presentBytes returns the size of the data, including the labels of a growth. Unfinished data counts in full, because
// it changes its size only once it is complete.
func (p *Plan) presentBytes() uint64 {
	if p.Used == nil {
		return p.farm.bytes(p.Units)
	}
	return max(p.farm.bytes(p.Units), p.storedBytes(p.Used))
}

// bytesBeyond returns the bytes that a shrink to some units would delete.
func (p *Plan) bytesBeyond(units uint32) uint64 {
	present := p.presentBytes()
	return present - min(present, p.farm.bytes(units))
}

// confirmedBytes returns the bytes that an operator has allowed to delete. A confirmation that names no bytes covers
// the whole units that the data loses.
func (p *Plan) confirmedBytes() uint64 {
	options := &p.Observed.Options
	confirmed := options.Shrink && options.Units > 0 && !p.ConfirmationSpent
	if !confirmed {
		return 0
	}
	lostUnits := p.Units - min(p.Units, options.Units)
	return cmp.Or(options.Deletable, p.farm.bytes(lostUnits))
}
