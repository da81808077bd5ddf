package malfeasance

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/validation"
)

// Rule names a rule that a proof broke. A broken rule rejects.
type Rule string

// Rules (spec 04 §15.2–15.3).
const (
	RuleMalformed       Rule = "malformed"
	RuleEligibility     Rule = "eligibility_present" // a deprecated field is set
	RuleWrongIdentity   Rule = "wrong_identity"      // sync: another identity than requested
	RuleSignature       Rule = "bad_signature"
	RuleUnknownIdentity Rule = "unknown_identity" // it has no ATX
	RuleNotEquivocation Rule = "not_equivocation"
	RuleSameATX         Rule = "same_atx"
	RuleIdentities      Rule = "identities_differ"
	RulePrevious        Rule = "previous_differs"
	RulePostIsValid     Rule = "post_is_valid"
	RuleNoPost          Rule = "no_post" // the ATX has no PoST proof to check
)

// RuleError reports that a peer's proof breaks a rule.
type RuleError = validation.Error[Rule]

func violation(r Rule, format string, args ...any) error {
	return validation.Violation(r, format, args...)
}

// RuleOf returns the rule that err reports as broken, or "".
func RuleOf(err error) Rule { return validation.RuleOf[Rule](err) }

// ErrState wraps errors of Reader and Posts. It does not count against a peer.
var ErrState = errors.New("malfeasance state")

func failed(doing string, err error) error { return fmt.Errorf("%w: %s: %w", ErrState, doing, err) }
