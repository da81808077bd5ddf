package atx

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/validation"
)

// Rule names a rule that an ATX broke. A broken rule rejects.
type Rule string

// Rules of any ATX (spec 04 §8.1, §9, §10).
const (
	RuleMalformed         Rule = "malformed"
	RuleWrongHash         Rule = "wrong_hash" // sync: another ATX than requested
	RuleSignature         Rule = "bad_signature"
	RulePublishEpoch      Rule = "publish_epoch_too_far"
	RuleEmptyPositioning  Rule = "empty_positioning"
	RulePositioningEpoch  Rule = "positioning_not_older"
	RuleCommitmentMissing Rule = "commitment_missing"
	RuleCommitmentEpoch   Rule = "commitment_not_older"
	RulePreviousEpoch     Rule = "previous_not_older"
	RuleVRFNonce          Rule = "invalid_vrf_nonce"
	RuleInitialPost       Rule = "invalid_initial_post"
	RulePost              Rule = "invalid_post"
	RuleMembership        Rule = "invalid_membership"
	RuleWeight            Rule = "weight_overflow"
	RuleNoCommitment      Rule = "no_commitment" // identity has no commitment
	RulePreviousGolden    Rule = "previous_golden"
	RuleWeakPost          Rule = "weak_post" // spec 10 §3
)

// Rules of version 1 (spec 04 §9).
const (
	RuleNoNIPost           Rule = "no_nipost"
	RuleNoNIPostPost       Rule = "no_nipost_post"
	RuleNoMetadata         Rule = "no_post_metadata"
	RuleInitialPostMissing Rule = "initial_post_missing"
	RuleNodeIDMissing      Rule = "node_id_missing"
	RuleVRFNonceMissing    Rule = "vrf_nonce_missing"
	RuleEmptyCommitment    Rule = "empty_commitment"
	RuleSequenceNotZero    Rule = "sequence_not_zero"
	RuleNodeIDPresent      Rule = "node_id_present"
	RuleInitialPostPresent Rule = "initial_post_present"
	RuleCommitmentPresent  Rule = "commitment_present"
	RulePreviousOfOther    Rule = "previous_of_other_identity"
	RuleSequence           Rule = "sequence_mismatch"
	RuleNumUnits           Rule = "num_units_out_of_range"
	RuleLabelsPerUnit      Rule = "labels_per_unit_too_low"
	RuleIndexOfMalicious   Rule = "invalid_post_of_malicious_identity"
)

// Rules of version 2 (spec 04 §10).
const (
	RuleSoloOneNIPost      Rule = "solo_one_nipost"
	RuleSoloOnePost        Rule = "solo_one_post"
	RuleSoloPrevIndex      Rule = "solo_prev_index"
	RuleSoloOnePrevious    Rule = "solo_one_previous"
	RuleInitialMarriageATX Rule = "initial_with_marriage_atx"
	RuleInitialPrevious    Rule = "initial_with_previous"
	RulePreviousEmpty      Rule = "previous_empty"
	RuleMergedMarriages    Rule = "merged_with_marriages"
	RuleMarriageIndexTwice Rule = "duplicate_marriage_index"
	RuleMarriageIndex      Rule = "marriage_index_out_of_bounds"
	RulePrevIndex          Rule = "prev_index_out_of_bounds"
	RulePreviousWithoutID  Rule = "previous_without_id"
	RuleNoSelfMarriage     Rule = "no_self_marriage"
	RuleMarriageSignature  Rule = "invalid_marriage_signature"
	RuleMarriageTwice      Rule = "duplicate_marriage"
	RuleReferenceGolden    Rule = "marriage_reference_golden"
	RuleNotMarried         Rule = "not_married"
	RuleMarriageATX        Rule = "marriage_atx_mismatch"
	RuleMarriageRecent     Rule = "marriage_too_recent"
	RuleSignerNotIncluded  Rule = "signer_not_included"
)

// RuleError reports that a peer sent an ATX that breaks a rule.
type RuleError = validation.Error[Rule]

func violation(r Rule, format string, args ...any) error {
	return validation.Violation(r, format, args...)
}

// RuleOf returns the rule that err reports as broken, or "".
func RuleOf(err error) Rule { return validation.RuleOf[Rule](err) }

// notice is a reason not to accept an ATX that breaks no rule.
type notice struct{ label, text string }

func (n *notice) Error() string { return n.text }

// Reason implements validation.Reason.
func (n *notice) Reason() (rule, detail string) { return n.label, n.text }

// Reasons not to accept an ATX that do not count against the peer.
var (
	// ErrKnown means that the ATX is already stored.
	ErrKnown error = &notice{"known", "atx is known"}
	// ErrMalicious means that the ATX proves malfeasance, so a malfeasance proof is
	// gossiped instead.
	ErrMalicious error = &notice{"malicious", "atx is malicious"}
	// ErrLocalDoublePublish and ErrLocalWrongPrevious prevent that a local identity
	// stores evidence against itself.
	ErrLocalDoublePublish error = &notice{"own_double_publish", "local identity published twice in an epoch"}
	ErrLocalWrongPrevious error = &notice{"own_wrong_previous", "local identity used a previous atx twice"}
	// ErrNoEvidence means that an ATX conflicts with one whose signature is not
	// available: it is from a checkpoint, pruned, or of another version.
	ErrNoEvidence error = &notice{"no_evidence", "colliding atx cannot serve as evidence"}
	// ErrMissing means that dependencies must be fetched first.
	ErrMissing error = &notice{"missing", "atx dependencies are missing"}
	// ErrState wraps errors of State and Proofs.
	ErrState = errors.New("atx state")
)
