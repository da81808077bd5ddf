package mempool

import "errors"

// ErrOrder means that a layer does not follow the last applied one.
var ErrOrder = errors.New("layer not in order")

// ErrResult means that an executed transaction is unknown or already has a result: the
// layer was executed twice, or with another state.
var ErrResult = errors.New("result for an unknown or applied transaction")

// Rule names the rule that a transaction broke.
type Rule string

// Rules of spec 07 §13.2 and §14.1.
const (
	RuleNonce     Rule = "nonce_too_low"
	RuleBalance   Rule = "insufficient_balance"
	RuleDuplicate Rule = "duplicate"
	RuleParse     Rule = "parse_error"
	RuleHash      Rule = "wrong_hash"
	RuleLimits    Rule = "layer_limits"
	RuleFee       Rule = "no_fee"
	RuleSignature Rule = "signature"
)

// Rules that only the transactions of local clients must follow. Under the strict rules, gossip must follow the first
// two.
const (
	RuleNonceTaken Rule = "nonce_taken"
	RuleQueueFull  Rule = "too_many_pending"
	RuleGas        Rule = "above_block_gas_limit"
)

// RuleError reports the rule that a transaction broke.
type RuleError struct {
	Rule Rule
	// Cause is an error with details, or nil.
	Cause error
}

func (e *RuleError) Error() string {
	if e.Cause == nil {
		return string(e.Rule)
	}
	return string(e.Rule) + ": " + e.Cause.Error()
}

// Reason implements validation.Reason.
func (e *RuleError) Reason() (rule, detail string) {
	if e.Cause != nil {
		detail = e.Cause.Error()
	}
	return string(e.Rule), detail
}

func (e *RuleError) Unwrap() error { return e.Cause }

func violation(rule Rule) error { return &RuleError{Rule: rule} }
