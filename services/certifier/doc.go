// Package certifier is a web server that verifies PoST proofs, and signs certificates with which
// their identities may register at PoETs (spec 02 §16).
//
// A turn is the right to verify a proof, which only a few requests have at a time. The others are pending, and each
// client address has a share of their places. A refusal is an error whose text and HTTP status the client gets.
//
// Invariants:
//   - A certificate is signed only after all indices of a proof were verified.
//   - Requests above the limits are rejected before they are read.
package certifier
