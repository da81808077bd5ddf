package tortoise

import "github.com/smeshery/smeshery/pkg/validation"

// Rule names the reason why a ballot is rejected or votes cannot be encoded.
type Rule string

// Errors of ballots (spec 06 §9.4, §9.5).
const (
	// RuleBaseMissing: the base ballot is not known; fetch it.
	RuleBaseMissing Rule = "base_missing"
	// RuleATXMissing: the ATX of a first ballot is not in the index; fetch it.
	RuleATXMissing Rule = "atx_missing"
	// RuleCannotDecode: the layer is evicted or the reference ballot is unknown.
	RuleCannotDecode Rule = "cannot_decode"
	// RuleOutsideWindow: votes on evicted layers.
	RuleOutsideWindow Rule = "votes_outside_window"
	// RuleOpinionMismatch: the votes do not hash to the signed opinion.
	RuleOpinionMismatch Rule = "opinion_mismatch"
	// RuleBaseNotEarlier: the base ballot is not in an earlier layer.
	RuleBaseNotEarlier Rule = "base_not_earlier"
	// RuleDuplicateVote: a block is named twice.
	RuleDuplicateVote Rule = "duplicate_block_in_votes"
	// RuleAbstainConflict: two abstentions on a layer, or an abstention and a vote.
	RuleAbstainConflict Rule = "abstain_conflict"
	// RuleAgainstWrongHeight: a vote is withdrawn from a block with another height.
	RuleAgainstWrongHeight Rule = "against_wrong_height"
	// RuleSeveralBlocks: the votes support more than one block of a strict layer (spec 10 §4).
	RuleSeveralBlocks Rule = "several_blocks"
	// RuleBallotExists: the ballot is stored already.
	RuleBallotExists Rule = "ballot_exists"
	// RuleNoEligibility: the first ballot of an epoch has no slots.
	RuleNoEligibility Rule = "no_eligibility"
	// RuleWeightOverflow: a weight is too large.
	RuleWeightOverflow Rule = "weight_overflow"
)

// Errors of EncodeVotes (spec 06 §9.9).
const (
	// RuleCoinMissing: a layer is undecided and the weak coin is not known.
	RuleCoinMissing Rule = "coinflip_missing"
	// RuleTooManyExceptions: votes differ from every base by too many blocks.
	RuleTooManyExceptions Rule = "too_many_exceptions"
	// RuleBaseAbstained: a base abstains on a layer that has terminated since.
	RuleBaseAbstained Rule = "base_abstained_on_terminated_layer"
	// RuleUncounted: ballots wait for a beacon.
	RuleUncounted Rule = "uncounted_ballots"
	// RuleNoBase: there is no base ballot.
	RuleNoBase Rule = "no_base_ballot"
)

// RuleError is an error with one of the rules above.
type RuleError = validation.Error[Rule]

func violation(r Rule, format string, args ...any) error {
	return validation.Violation(r, format, args...)
}
