package beacon

import (
	"github.com/smeshery/smeshery/pkg/beacon/weakcoin"
	"github.com/smeshery/smeshery/pkg/validation"
)

// Rule names the reason why a message was not accepted.
type Rule string

// Rules (spec 05 §15.4, §16.1, §16.2, §19).
const (
	RuleMalformed    Rule = "malformed"
	RuleNotListening Rule = "not_listening"
	RuleNotRunning   Rule = "not_running"
	RuleUntimely     Rule = "untimely"
	RuleNoState      Rule = "epoch_not_active"
	RuleNoWeight     Rule = "epoch_without_weight"
	RuleNotActive    Rule = "identity_not_active"
	RuleNoNonce      Rule = "no_vrf_nonce"
	RuleBadProof     Rule = "invalid_vrf_proof"
	RuleBadSignature Rule = "invalid_signature"
	RuleRepeated     Rule = "already_voted"
	RuleNoFirstVote  Rule = "no_first_vote"
	RuleUnknownTopic Rule = "unknown_topic"
	RuleWeakCoin     Rule = "weak_coin"
)

// RuleError reports the rule that a message broke.
type RuleError = validation.Error[Rule]

// Outcome is the result of validating one message. Err is the reason why it was not
// accepted: a RuleError, or with Unknown an internal error.
type Outcome struct {
	Action validation.Action
	Err    error
}

func accepted() Outcome { return Outcome{Action: validation.Accept} }

func ignored(r Rule) Outcome { return Outcome{Action: validation.Ignore, Err: &RuleError{Rule: r}} }

func malformed(err error) Outcome {
	return Outcome{Action: validation.Reject, Err: &RuleError{Rule: RuleMalformed, Detail: err.Error()}}
}

func failed(err error) Outcome { return Outcome{Err: err} }

// coinOutcome returns the outcome for a result of the weak coin.
func coinOutcome(class weakcoin.Class) Outcome {
	switch class {
	case weakcoin.Accepted, weakcoin.Buffered:
		return accepted()
	case weakcoin.Malformed:
		return Outcome{Action: validation.Reject, Err: &RuleError{Rule: RuleMalformed, Detail: string(class)}}
	default:
		return Outcome{Action: validation.Ignore, Err: &RuleError{Rule: RuleWeakCoin, Detail: string(class)}}
	}
}
