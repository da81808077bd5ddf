package finality

import (
	"math"

	"github.com/smeshery/smeshery/pkg/wire"
)

// verdict is what the ballots of a period show, in the order of concern.
type verdict uint8

const (
	unknown verdict = iota
	// present: more than two thirds of the weight have voted.
	present
	// suspect: a third seems to be silent, and luck cannot explain that. But luck may have added to a smaller silence.
	suspect
	silent
)

// certainty is the negative logarithm of the chance that we neglect: less than one in a billion.
const certainty = 21

// count is the weight of the voters in a period.
type count struct {
	// voted and missing are the voters of whom we are certain.
	voted, missing float64
	// lottery is the weight of all others, and seen the part of it with a ballot. estimate is how much of it is
	// online. variance bounds the variance of the estimate, and step what one lucky ballot adds to it.
	lottery, seen, estimate float64
	variance, step          float64
}

// count counts the voters in the period from a layer to the observed one.
func (w *Watch) count(first wire.LayerID) (c count) {
	start := w.startOfEpoch()
	inEpoch := w.evidenceOfSlot(w.observed + 1 - max(first, start))
	before := w.evidenceOfSlot(start - min(first, start))
	for i := range w.voters {
		v := &w.voters[i]
		weight := float64(v.weight)
		hasUsedItsSlots := v.joined >= start && v.slots == 0
		switch {
		case v.isMalicious:
		case v.joined >= first, hasUsedItsSlots:
			c.voted += weight
		case v.slots == 0: // it has no ATX
			c.missing += weight
		default:
			c.add(weight, float64(v.slots)*inEpoch+float64(v.slotsBefore)*before, v.last >= first)
		}
	}
	return c
}

// evidenceOfSlot returns the negative logarithm of the chance that a slot is in none of some layers of its epoch.
func (w *Watch) evidenceOfSlot(layers wire.LayerID) float64 {
	return min(-math.Log1p(-float64(layers)/float64(w.layersPerEpoch)), certainty)
}

// add counts a voter. evidence is the negative logarithm of its chance to have no slot in the period.
func (c *count) add(weight, evidence float64, hasVoted bool) {
	switch {
	case evidence >= certainty && hasVoted:
		c.voted += weight
	case evidence >= certainty:
		c.missing += weight
	default:
		c.lottery += weight
		c.variance += weight * weight / evidence
		c.step = max(c.step, weight/evidence)
		if hasVoted {
			c.seen += weight
			c.estimate += weight / -math.Expm1(-evidence)
		}
	}
}

func (c *count) total() float64 { return c.voted + c.missing + c.lottery }

func (c *count) silentShare() float64 { return (c.missing + max(0, c.lottery-c.estimate)) / c.total() }

// verdict compares the count with a third of the weight. The estimate is a sum of independent terms, so that the bounds
// of Hoeffding and Bernstein limit how far bad and good luck move it.
func (c *count) verdict() verdict {
	if c.total() == 0 {
		return unknown
	}
	badLuck := math.Sqrt(2 * certainty * c.variance)
	goodLuck := badLuck + 2*certainty*c.step/3
	online := c.voted + min(c.lottery, max(c.seen, c.estimate-goodLuck))
	// A third is silent if the voters in the lottery lack this much.
	needed := (c.total() - 3*c.missing) / 3
	lacking := c.lottery - c.estimate
	switch {
	case needed <= 0:
		return silent
	case 3*online > 2*c.total():
		return present
	case lacking < needed || lacking <= badLuck:
		return unknown
	case lacking-badLuck < needed*3/4: // to be certain of all of it would take for ever near the limit
		return suspect
	default:
		return silent
	}
}
