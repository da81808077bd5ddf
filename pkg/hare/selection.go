package hare

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Selection is the input for selecting a layer's initial proposals.
type Selection struct {
	// LocalHeights are the tick heights of the local identities' ATXs that are in the
	// index for the epoch.
	LocalHeights []uint64
	Candidates   []Candidate
	// Hare sets Strict and Limit. Limit is the largest number of proposals to select; 0 is any.
	Strict bool
	Limit  int
}

// Candidate is a stored proposal of the layer.
type Candidate struct {
	ID  wire.ProposalID
	ATX wire.ATXID
	// Malicious is set if the smesher is malicious or the proposal is flagged.
	Malicious bool
	// Beacon is the beacon in the reference ballot.
	Beacon wire.Beacon
	// Indexed reports whether the ATX is in the index for the epoch; BaseHeight is then
	// set.
	Indexed    bool
	BaseHeight uint64
	// Weight is the proposal's part of the weight of its ATX.
	Weight float64
	Claim  strict.Claim
}

// maxInflated is the number of proposals with an inflated claim that a session supports. Each identity can make one in
// each layer, so the limit leaves room in hare's lists for the others.
const maxInflated = 256

// SelectProposals returns the proposals that a session supports, ascending (spec 05 §7, spec 10 §8). If there are too
// many, it selects those with the most weight.
func SelectProposals(beacon wire.Beacon, s Selection) []wire.ProposalID {
	if len(s.LocalHeights) == 0 {
		return nil
	}
	minHeight := slices.Min(s.LocalHeights)
	perATX := make(map[wire.ATXID]int, len(s.Candidates))
	for _, c := range s.Candidates {
		perATX[c.ATX]++
	}
	supported := make([]Candidate, 0, len(s.Candidates))
	for _, c := range s.Candidates {
		switch {
		case c.Malicious || perATX[c.ATX] > 1:
		case !c.Indexed:
			return nil
		case c.Beacon == beacon && s.admits(&c, minHeight):
			supported = append(supported, c)
		}
	}
	out := heaviest(supported, cmp.Or(s.Limit, len(supported)))
	slices.SortFunc(out, wire.Compare20[wire.ProposalID])
	return out
}

// admits applies the rule in which the strict selection differs. It ignores heights, which one long PoET round can
// raise for a part of the network.
func (s *Selection) admits(c *Candidate, minHeight uint64) bool {
	if !s.Strict {
		return c.BaseHeight < minHeight
	}
	return c.Weight > 0 && c.Claim.CountsAtOnce()
}

// heaviest returns at most limit proposals, of which at most maxInflated are inflated. It reorders the candidates.
func heaviest(candidates []Candidate, limit int) []wire.ProposalID {
	slices.SortFunc(candidates, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(b.Weight, a.Weight), wire.Compare20(a.ID, b.ID))
	})
	out := make([]wire.ProposalID, 0, len(candidates))
	inflated := 0
	for _, c := range candidates {
		if c.Claim == strict.Inflated {
			inflated++
		}
		isSurplus := c.Claim == strict.Inflated && inflated > maxInflated
		if !isSurplus && len(out) < limit {
			out = append(out, c.ID)
		}
	}
	return out
}
