package hare

import (
	"github.com/smeshery/smeshery/pkg/validation"
)

// Rule names the reason why a message was not accepted.
type Rule string

// Rules, by the order of the checks (spec 05 §4, §10).
const (
	// Decoding: the bytes are not a hare message.
	Decoding Rule = "decoding_error"
	// Form: a reference in a round without references, or a missing one. The strict rules add more.
	Form Rule = "validation"
	// RoundRange: the round's number is above notify's.
	RoundRange Rule = "round_out_of_range"
	// NotRegistered: the layer has no session, not yet or not any more.
	NotRegistered Rule = "is_not_registered"
	// NoProposals: a compact list for a layer without local proposals.
	NoProposals Rule = "no_proposals"
	// FetchFull: the full list of a compact message could not be fetched.
	FetchFull Rule = "fetch_full"
	// ProposalsMismatch: the full list is not as long as the compact one.
	ProposalsMismatch Rule = "proposals_mismatch"
	// InvalidSignature: the sender did not sign it.
	InvalidSignature Rule = "invalid_signature"
	// ZeroGrade: the sender does not have the seats it claims.
	ZeroGrade Rule = "zero_grade"
	// GradedGossip: nothing new, or a third message of an equivocator.
	GradedGossip Rule = "dropped_by_graded_gossip"
)

// RuleError reports why a message was not accepted.
type RuleError = validation.Error[Rule]

// action returns the action for a message that breaks the rule.
func (r Rule) action() validation.Action {
	switch r {
	case Decoding, Form, InvalidSignature:
		return validation.Reject
	default:
		return validation.Ignore
	}
}

func violation(r Rule, format string, args ...any) *RuleError {
	return validation.Violation(r, format, args...)
}
