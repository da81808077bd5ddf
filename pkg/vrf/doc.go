// Package vrf proves and verifies eligibility: ECVRF-EDWARDS25519-SHA512-ELL2 of
// RFC 9381 with the identity's ed25519 key (spec 01 §18).
//
// The protocol uses the bytes of the proof as randomness, never the VRF's output;
// value.go has the functions for that (spec 01 §18.6).
//
// Invariants:
//   - Verify is a pure function of key, message and proof; it may be cached and
//     run in parallel.
//   - A valid proof need not come from Prove: a prover may choose its nonce (spec 01
//     §18.6), which matters where proofs are ordered. The strict rules remove that choice
//     (strict.go).
package vrf
