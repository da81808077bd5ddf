// Package atx validates ATXs, by which identities become eligible, and computes their
// weight (spec 04 §2, §8–§16).
//
// Rules.Process validates a decoded Message and returns Effects: what to store, report
// and gossip. It reads stored state through State and verifies PoST proofs through
// Proofs, so that the caller decides where that work runs. A Message records which
// checks have passed:
//
//	Arrived → Signed → WellFormed → validated
//
// Arrived is the state after Decode, Signed after the signature was verified, alone or
// in a batch, and WellFormed after the rules that need no other ATX have passed. A
// Message with missing dependencies stays WellFormed: the caller fetches
// Outcome.Missing and calls Process again, and no check is repeated.
//
// The package also has the rules for building ATXs: the deadlines for registration and
// proving (calendar.go, nipost.go), the choice of the positioning ATX (positioning.go),
// and the verification of whole chains (chain.go).
//
// Invariants:
//   - The received blob is stored; IDs are computed from the decoded value (spec 01
//     §2.9). The first blob with an ID is kept.
//   - No message of a peer causes a division by zero, an index out of range or a nil
//     dereference (spec 04 §22.6–22.9).
//   - Only a RuleError leads to Reject. Missing dependencies and internal errors never
//     count against a peer.
//
// Terms:
//   - An ATX is published in its publish epoch, and makes its identity eligible in the next one, the target epoch.
//   - A NIPoST is the membership of a challenge in a PoET proof, with a PoST proof for that PoET proof.
//   - Ticks measure the work of the PoET. The weight is the effective units times the ticks, and the height is the
//     height of the positioning ATX plus the ticks. Added units become effective one ATX later.
//   - An initial ATX has no previous ATX, and names the commitment ATX to which the PoST data is bound. The golden ATX
//     is an id from the genesis that stands in where no real ATX exists yet.
//   - In version 2, a marriage joins identities, and a merged ATX has a Post for several of them.
//   - A notice is a reason not to accept an ATX that breaks no rule.
package atx
