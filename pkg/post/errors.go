package post

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/validation"
)

// Rule names a rule that a peer's proof or nonce broke.
type Rule string

// The rules of a proof in the order in which they are checked (spec 02 §9.2).
const (
	RuleNumUnitsTooSmall  Rule = "num units too small"
	RuleNumUnitsTooLarge  Rule = "num units too large"
	RuleNonceGroup        Rule = "nonce group out of bounds"
	RulePow               Rule = "invalid pow"
	RuleIndicesLength     Rule = "invalid indices length"
	RuleNumLabels         Rule = "invalid number of labels"
	RuleIndexMsb          Rule = "index fails most significant byte"
	RuleIndexLsb          Rule = "index fails least significant bits"
	RuleVRFNonce          Rule = "vrf nonce not below difficulty" // spec 02 §2.3
	RuleVRFNumLabels      Rule = "too few labels for a vrf nonce" // spec 02 §2.3
	RulePackedIndexLength Rule = "packed indices too short"       // spec 02 §8
)

// RuleError reports that the input broke a rule. Errors of other types are internal and
// do not count against a peer.
type RuleError = validation.Error[Rule]

func violation(r Rule, format string, args ...any) error {
	return validation.Violation(r, format, args...)
}

// IndexError reports that the label of an index is not good for the nonce. Only this
// failure proves malfeasance; the malfeasance proof has Ordinal (spec 02 §9.2).
type IndexError struct {
	Rule    Rule   // RuleIndexMsb or RuleIndexLsb
	Ordinal int    // position in the proof's list of indices
	Index   uint64 // of the label
	Label   [LabelSize]byte
	Got     uint64 // the byte or the 56 bits that were compared
	Limit   uint64 // what they were compared with
}

func (e *IndexError) Error() string {
	return fmt.Sprintf("post: %s: ordinal %d, label %d (%x): %d against %d",
		e.Rule, e.Ordinal, e.Index, e.Label, e.Got, e.Limit)
}

// RuleOf returns the rule that err reports as broken, or "" if err is another error.
func RuleOf(err error) Rule {
	if e, ok := errors.AsType[*IndexError](err); ok {
		return e.Rule
	}
	return validation.RuleOf[Rule](err)
}

// InvalidIndex returns the ordinal of the invalid index; ok is false if err is not an
// IndexError.
func InvalidIndex(err error) (ordinal int, ok bool) {
	if e, is := errors.AsType[*IndexError](err); is {
		return e.Ordinal, true
	}
	return 0, false
}

// Errors for invalid arguments. They do not count against a peer.
var (
	ErrScryptParams = errors.New("post: scrypt parameters must be powers of two, N at least 2")
	ErrNoPow        = errors.New("post: verifier has no pow hasher")
	ErrNumUnits     = errors.New("post: number of units is zero")
	ErrNonceRange   = errors.New("post: nonces must be a positive multiple of 16 within the 4096 of a challenge")
)
