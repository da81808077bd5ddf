package proposal

import (
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CheckVotes returns a RuleError if the encoded differences of a ballot contradict each
// other (spec 06 §7.5). It does not check the decoded opinion.
func CheckVotes(layer wire.LayerID, votes *wire.Votes, hdist, maxExceptions uint32) error {
	supported := make(map[wire.BlockID]bool, len(votes.Support))
	byLayer := make(map[wire.LayerID]wire.BlockID, len(votes.Support))
	for i := range votes.Support {
		v := &votes.Support[i]
		other, twice := byLayer[v.LayerID]
		conflicts := twice && other != v.ID
		withinHdist := uint64(v.LayerID)+uint64(hdist) > uint64(layer)
		if conflicts && withinHdist {
			return violation(RuleDoubleVote, validation.Reject,
				"supports %s and %s in layer %d", other, v.ID, v.LayerID)
		}
		byLayer[v.LayerID] = v.ID
		supported[v.ID] = true
	}
	voted := byLayer
	for i := range votes.Against {
		v := &votes.Against[i]
		if supported[v.ID] {
			return violation(RuleConflictingVotes, validation.Reject, "for and against %s", v.ID)
		}
	}
	if n := len(supported); uint64(n) > uint64(maxExceptions) {
		return violation(RuleTooManyVotes, validation.Reject, "%d exceptions of at most %d", n, maxExceptions)
	}
	for i := range votes.Against {
		voted[votes.Against[i].LayerID] = votes.Against[i].ID
	}
	for _, abstained := range votes.Abstain {
		if _, both := voted[abstained]; both {
			return violation(RuleConflictingVotes, validation.Reject, "abstains and votes in layer %d", abstained)
		}
	}
	return nil
}
