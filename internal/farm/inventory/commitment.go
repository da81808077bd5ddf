package inventory

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/pkg/wire"
)

// The first proof of an identity fixes its commitment for good, and makes all labels with another commitment useless.
// So no copy makes that proof while it has a rival: a copy with another commitment and more labels. An unreadable
// copy may have any commitment. Only an operator gives a rival up, by forgetting its disk or revoking its worker.

// findContenders returns the largest copy of each of the two commitments that have the most labels. A copy that has any
// rival has one among them. There are none once the commitment is fixed.
func (p *Plan) findContenders() []*Copy {
	hasProved := slices.ContainsFunc(p.Copies, func(c *Copy) bool { return c.HasProved })
	if hasProved || p.Observed.ATXUnits > 0 || !wire.IsZero(p.Observed.Bound) {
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
	isImported := p.Observed.PlacedOn == ""
	return isImported || !p.isClaim(c)
}

// provableBytes returns the size of the labels that a copy has, as far as its proof would have to show them.
func (p *Plan) provableBytes(c *Copy) uint64 {
	if c.Invalid { // its units are unknown
		return c.Bytes
	}
	return min(c.Bytes, p.farm.bytes(c.Units))
}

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
	isVouchedFor := rival.isHeldWith(chosen.Location) || p.isAtDestination(rival)
	canSwitch := rival.Reachable && !rival.Invalid && isVouchedFor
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
	p.AwaitsRival = true
	p.Complete = false
	p.Change = "it waits for its larger copy on " + rival.Place
	p.UnavailableReason = fmt.Sprintf("%s has reported %s of its labels, which a first proof of the smaller data "+
		"could make useless: %s", rival.Place, humanize.IBytes(p.provableBytes(rival)), p.adviceOn(rival))
}

func (p *Plan) adviceOn(rival *Copy) string {
	switch {
	case !rival.Reachable:
		return `bring that disk back, or give it up with "smeshery disk forget"`
	case rival.Invalid:
		return "make them readable: " + rival.Flaw
	case rival.Complete && !rival.Unprovable && !p.hasFailedTrial(rival):
		return "they are used after a trial proof; if you have not put them there, revoke that worker"
	default:
		return `if you have put them there, use "smeshery identity move", and otherwise revoke that worker`
	}
}

// RivalBytesOn returns the size of the labels on a disk that keep a smaller copy from making the first proof.
func (p *Plan) RivalBytesOn(disk string) (bytes uint64) {
	for _, c := range p.Copies {
		if rival := p.rivalOf(c); rival != nil && rival.Disk == disk {
			bytes = max(bytes, p.provableBytes(rival))
		}
	}
	return bytes
}
