package hare

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// cast is a proposed list with its grade from gradecast.
type cast struct {
	entry *entry
	grade uint8
}

// reference returns the reference of the list, which is computed once.
func (c cast) reference() wire.Hash32 {
	if !c.entry.hasReference {
		c.entry.reference = ListReference(c.entry.list)
		c.entry.hasReference = true
	}
	return c.entry.reference
}

// gradecast returns CAST((iter, propose)): the valid proposed lists, the list of the leader
// first (spec 05 §5.5).
func (p *Protocol) gradecast(iter uint8) []cast {
	target := wire.IterRound{Iter: iter, Round: wire.Propose}
	log := p.rounds[target]
	if log == nil {
		return nil
	}
	var out []cast
	for i := range log.entries {
		if grade := castGrade(&log.entries[i], target); grade > 0 {
			out = append(out, cast{&log.entries[i], grade})
		}
	}
	slices.SortStableFunc(out, func(a, b cast) int { return vrf.Compare(a.entry.proof, b.entry.proof) })
	return out
}

// castGrade returns 2 or 1, or 0 for a list that came too late, from a known malicious
// sender, or with a second list that came too early.
func castGrade(e *entry, target wire.IterRound) uint8 {
	if e.malicious && !e.hasOther {
		return 0
	}
	delay := Delay(e.received, target)
	other := ^uint32(0)
	if e.hasOther {
		other = Delay(e.otherReceived, target)
	}
	switch {
	case e.grade == bestEligibility && delay <= 1 && other > 3:
		return 2
	case e.grade >= bestEligibility-1 && delay <= 2 && other > 2:
		return 1
	}
	return 0
}
