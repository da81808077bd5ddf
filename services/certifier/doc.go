// Package certifier is a web server that verifies PoST proofs, and signs certificates with which
// their identities may register at PoETs (spec 02 §16).
//
// Invariants:
//   - A certificate is signed only after all indices of a proof were verified.
//   - Requests above the limits are rejected before they are read.
package certifier
