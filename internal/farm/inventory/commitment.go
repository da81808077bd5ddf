package inventory

import (
	"cmp"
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
	return p.bestOfTwoCommitments(p.contends, preferMost(p.provableBytes))
}

// bestOfTwoCommitments returns the best copy that qualifies, and the best with another commitment, if they exist. It
// spares us from comparing all pairs of the many copies that a liar can announce.
func (p *Plan) bestOfTwoCommitments(qualifies func(*Copy) bool, order preference) []*Copy {
	first := p.best(qualifies, order)
	if first == nil {
		return nil
	}
	second := p.best(func(c *Copy) bool { return qualifies(c) && c.Commitment != first.Commitment }, order)
	if second == nil {
		return []*Copy{first}
	}
	return []*Copy{first, second}
}

// contends reports whether the labels of a copy are worth waiting for. A claim does not count against an identity that
// began on this node, or a liar could hold up every new identity.
func (p *Plan) contends(c *Copy) bool { return !p.Observed.BeganHere || !p.isClaim(c) }

// outweighs reports whether a copy has more labels than another, whose first proof would make them useless.
func (p *Plan) outweighs(c, other *Copy) bool {
	return c.Commitment != other.Commitment && p.provableBytes(c) > p.provableBytes(other)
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
		if p.outweighs(other, c) {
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
	p.Change = "it is waiting for its larger copy on " + rival.Place
	p.UnavailableReason = fmt.Sprintf("%s has reported %s of its labels, which a first proof of the smaller data "+
		"could make useless: if you did not put them there, revoke that worker; otherwise %s",
		rival.Place, humanize.IBytes(p.provableBytes(rival)), p.adviceOn(rival))
}

// adviceOn says how to go on with a rival that is real.
func (p *Plan) adviceOn(rival *Copy) string {
	switch {
	case !rival.Reachable:
		return bringBackAdvice
	case rival.Invalid:
		return "make them readable: " + rival.Flaw
	case rival.Complete && !rival.Unprovable && !p.hasFailedTrial(rival):
		return "they will be used after a trial proof"
	default:
		return `use "smeshery identity move IDENTITY PLACE"`
	}
}

// findRivals returns all copies that are the rival of another.
func (p *Plan) findRivals() (rivals []*Copy) {
	if len(p.contenders) == 0 {
		return nil
	}
	fewestLabels := func(a, b *Copy) int { return cmp.Compare(p.provableBytes(b), p.provableBytes(a)) }
	smallest := p.bestOfTwoCommitments(func(*Copy) bool { return true }, fewestLabels)
	for _, c := range p.Copies {
		isOutweighed := func(small *Copy) bool { return p.outweighs(c, small) }
		if p.contends(c) && slices.ContainsFunc(smallest, isOutweighed) {
			rivals = append(rivals, c)
		}
	}
	return rivals
}

// RivalBytesOn returns the size of the labels on a disk that keep a smaller copy from making the first proof. A disk
// with several places lists its copies at each of them, so each commitment counts once.
func (p *Plan) RivalBytesOn(disk string) (bytes uint64) {
	largest := make(map[wire.ATXID]uint64)
	for _, rival := range p.Rivals {
		if rival.Disk == disk {
			largest[rival.Commitment] = max(largest[rival.Commitment], p.provableBytes(rival))
		}
	}
	for _, size := range largest {
		bytes += size
	}
	return bytes
}
