package vm

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/validation"
)

// ErrState means that accounts could not be read or are invalid. It is an internal
// error and does not count against the sender.
var ErrState = errors.New("invalid account state")

// ErrLayer means that the layer to apply is before the effective genesis.
var ErrLayer = errors.New("layer before effective genesis")

// Rule names the rule that a transaction broke.
type Rule string

// Rules of parsing (spec 07 §6.1).
const (
	RuleSize       Rule = "transaction_size"
	RuleMalformed  Rule = "malformed"
	RuleNotSpawned Rule = "principal_not_spawned"
	RuleArguments  Rule = "spawn_arguments"
)

// Rules by which a parsed transaction is ineffective (spec 07 §7.1).
const (
	RuleGasPrice     Rule = "gas_price_zero"
	RuleIntrinsicGas Rule = "balance_below_intrinsic_gas"
	RuleBlockGas     Rule = "block_gas_exhausted"
	RuleSignature    Rule = "signature"
	RuleNonce        Rule = "nonce_too_low"
)

// RuleError reports the rule that a transaction broke.
type RuleError = validation.Error[Rule]

func violation(r Rule, detail string) error { return &RuleError{Rule: r, Detail: detail} }
