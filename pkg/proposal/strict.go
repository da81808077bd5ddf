package proposal

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checkStrictForm applies the strict rules that need only the ballot (spec 10 §4).
func (j *Validator) checkStrictForm(b *wire.Ballot) error {
	rules := &j.Params.Strict
	if !rules.InLayer(b.Layer) {
		return nil
	}
	if data := b.EpochData; data != nil && data.EligibilityCount > rules.MaxSlots() {
		return violation(RuleTooManySlots, validation.Reject, "declares %d slots, and the epoch has %d",
			data.EligibilityCount, rules.MaxSlots())
	}
	exceptions := len(b.Votes.Support) + len(b.Votes.Against)
	if uint64(exceptions) > uint64(j.Params.MaxExceptions) {
		return violation(RuleTooManyVotes, validation.Reject, "%d exceptions of at most %d", exceptions,
			j.Params.MaxExceptions)
	}
	for _, vote := range slices.Concat(b.Votes.Support, b.Votes.Against) {
		if vote.Height != 0 && rules.InLayer(vote.LayerID) {
			return violation(RuleVoteHeight, validation.Reject, "block %s has height %d", vote.ID, vote.Height)
		}
	}
	return nil
}

// toleratesSet reports whether an error about the active set of a ballot is no reason to refuse it. A node that gets
// the ballot two epochs later never sees the set, and must come to the same verdict.
func (j *Validator) toleratesSet(b *wire.Ballot, err error) bool {
	rule, ok := RuleOf(err)
	return ok && rule.Rule == RuleActiveSetEmpty && j.Params.Strict.InLayer(b.Layer)
}

// checkKnownBallot validates the copy of a known ballot that a proposal contains. The ID of a ballot does not cover its
// proofs, whose number decides the reward of the proposal (spec 10 §4).
func (j *Validator) checkKnownBallot(w World, b *wire.Ballot) error {
	if !j.Params.Strict.InLayer(b.Layer) {
		return nil
	}
	return j.validate(w, &Valid{Ballot: b})
}

// hasMostWeight reports whether a set has more than half of the weight of the identities that are not malicious.
func (in *ActiveSetInput) hasMostWeight(set *atxcache.Set) bool {
	return in.Candidates.Weight(set) > in.Candidates.Weight(in.honest())/2
}

// honest returns the ATXs of all identities without a proof of malfeasance.
func (in *ActiveSetInput) honest() *atxcache.Set {
	var set atxcache.Set
	for number, c := range in.Candidates.All {
		if _, malicious := in.Proofs[c.NodeID]; !malicious {
			set.Add(number)
		}
	}
	return &set
}
