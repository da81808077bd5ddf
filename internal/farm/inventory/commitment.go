package inventory

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/pkg/wire"
)

// The first proof of an identity fixes its commitment for good, and makes all labels with another commitment useless.
// So no copy makes that proof while it has a rival: a copy with another commitment and more labels.

// findContenders returns the largest copy of each of the two commitments that have the most labels. A copy that has any
// rival has one among them. There are none once the commitment is fixed.
func (p *Plan) findContenders() []*Copy {
	hasProved := slices.ContainsFunc(p.Copies, func(c *Copy) bool { return c.HasProved })
	if hasProved || !wire.IsZero(p.Observed.Bound) {
		return nil
	}
	mostLabels := preferMost(p.provableBytes)
	first := p.best(p.contends, mostLabels)
	if first == nil {
		return nil
	}
	second := p.best(func(c *Copy) bool { return p.contends(c) && c.Commitment != first.Commitment }, mostLabels)
	if second == nil {
		return []*Copy{first}
	}
	return []*Copy{first, second}
}

// contends reports whether the labels of a copy are worth waiting for. A claim counts only against imported data, or a
// liar could hold up every new identity.
func (p *Plan) contends(c *Copy) bool {
	isGivenUp := !c.Reachable && c.On.Draining
	isImported := p.Observed.PlacedOn == ""
	return !c.Invalid && !isGivenUp && (isImported || !p.isClaim(c))
}

// provableBytes returns the size of the labels that a copy has, as far as its proof would have to show them.
func (p *Plan) provableBytes(c *Copy) uint64 { return min(c.Bytes, p.farm.bytes(c.Units)) }

// rivalOf returns the largest rival of a copy; nil if there is none, or if the copy is nil.
func (p *Plan) rivalOf(c *Copy) *Copy {
	if c == nil {
		return nil
	}
	for _, other := range p.contenders {
		if other.Commitment != c.Commitment && p.provableBytes(other) > p.provableBytes(c) {
			return other
		}
	}
	return nil
}

// yieldToRival returns the rival of the chosen copy if the identity can work with it, and otherwise the chosen copy.
func (p *Plan) yieldToRival(chosen, current *Copy) *Copy {
	rival := p.rivalOf(chosen)
	if rival == nil {
		return chosen
	}
	p.FullUnits = 0 // a finished initialization of the smaller copy must not rule out the rival's commitment
	canSwitch := rival.Reachable && !p.isClaim(rival)
	if rival == current || canSwitch {
		return rival
	}
	return chosen
}

// awaitRival keeps the used copy from proving while it has a rival, and tells operators how to end the wait.
func (p *Plan) awaitRival() {
	rival := p.rivalOf(p.Used)
	if rival == nil || !p.Complete {
		return
	}
	advice := "bring that disk back, or drain it if it is lost"
	if rival.Reachable {
		advice = `if you have put them there, use "smeshery identity move", and otherwise revoke and drain that worker`
	}
	p.AwaitsRival = true
	p.Complete = false
	p.UnavailableReason = fmt.Sprintf("%s has reported %s of labels with another commitment, which a first proof "+
		"of the smaller data would make useless: %s", rival.Place, humanize.IBytes(p.provableBytes(rival)), advice)
}
