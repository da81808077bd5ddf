// Package malfeasance validates proofs that an identity is malicious, which cancels it
// permanently (spec 04 §15–§16, spec 01 §13).
//
// ValidateGossip and ValidateSync return an Outcome: the result, what to store and
// whether to notify. They read stored state through Reader and verify a label of a PoST
// proof through Posts.
//
// Version 2 proofs have no message in the network yet. So only tests create and verify
// proofs of double marriages, for their vectors (marry_test.go).
//
// Invariants:
//   - The first proof against an identity is kept; a later valid one is accepted
//     but not stored.
//   - A proof is validated first, and only then checked against the known malicious
//     identities.
//   - Parts of ATXs inside proofs may be absent: a proof that needs an absent part is
//     invalid.
package malfeasance
