package block

import "github.com/smeshery/smeshery/pkg/validation"

// Rule names the reason of an error.
type Rule string

// Why a block cannot be generated (spec 06 §10.2). The layer is then resolved by
// certificate or votes.
const (
	// RuleMeshHash: most proposals have another mesh hash than this node.
	RuleMeshHash Rule = "mesh_hash_differs"
	// RuleDuplicateATX: two proposals of one activation.
	RuleDuplicateATX Rule = "duplicate_atx"
	// RuleMissingTx: a transaction or its header is not stored.
	RuleMissingTx Rule = "missing_tx"
	// RuleNoSlots: a proposal's reference ballot declares no slots.
	RuleNoSlots Rule = "no_slots"
)

// Why a peer's block is invalid (spec 06 §10.7). All except RuleDuplicateTx lead to Reject.
const (
	RuleMalformed       Rule = "malformed"
	RuleWrongID         Rule = "wrong_id"
	RuleBeforeGenesis   Rule = "before_genesis"
	RuleNoRewards       Rule = "no_rewards"
	RuleZeroWeight      Rule = "zero_weight"
	RuleDuplicateReward Rule = "duplicate_reward"
	// RuleDuplicateTx does not count against the peer.
	RuleDuplicateTx Rule = "duplicate_tx"
)

// Errors of certificates (spec 06 §11).
const (
	// RuleUnknownBeacon: the beacon of the message's epoch is not known. The message is ignored.
	RuleUnknownBeacon Rule = "beacon_not_available"
	// RuleUnexpectedLayer: the message's layer is too far from the current one. The message is ignored.
	RuleUnexpectedLayer Rule = "unexpected_layer"
	// RuleInvalidCertificate: too few valid messages.
	RuleInvalidCertificate Rule = "invalid_certificate"
	// RuleMultipleCertificates: another block of the layer is also certified. The
	// certificate is saved anyway.
	RuleMultipleCertificates Rule = "multiple_certificates"
)

// RuleError is an error with one of the rules above.
type RuleError = validation.Error[Rule]

func violation(r Rule, format string, args ...any) error {
	return validation.Violation(r, format, args...)
}
