// Package hare implements the agreement on the proposals of one layer: hare3 and hare4
// (spec 05 §3–§11). Both versions are one implementation with a parameter. strict.go and
// selection.go have what the strict rules add (spec 10 §8).
//
// The package has two parts:
//   - Protocol is the state machine of one layer. Its inputs are messages and round
//     ticks; its outputs are the value to send, the coin and the result.
//   - Hare holds the sessions, validates gossip, schedules rounds and, in hare4,
//     exchanges full proposal lists. It requests proofs and signatures for any number
//     of identities as effects.
//
// Invariants:
//   - The same inputs in the same order give the same effects.
//   - All identities of a session send the same value.
//   - Only messages with a valid signature and valid seats are added to a session, so
//     the committee size limits its memory; constants limit what is cached before.
//   - No message of a peer can stop a session or cause a panic.
//
// Values of this package must be used by one goroutine at a time.
//
// Terms:
//   - A session is the agreement of one layer. After the preround it runs iterations of the rounds hardlock, softlock,
//     propose, two waits, commit and notify.
//   - Seats are an identity's votes in one round, won with a VRF proof. The threshold is the seats that a value needs.
//   - A value is a list of proposals, or a reference, which is the hash of such a list. The locked reference is the one
//     that the node carries over from an earlier iteration.
//   - A grade says how early a message has arrived, or how certain its sender's eligibility is. Higher is better.
//   - An entry is what one sender has sent in a round. A sender with two different messages is an equivocator.
//   - A cast is a proposed list with its grade. The leader is the proposer with the smallest VRF proof.
//   - A compact message of hare4 has shortened ids. If they cannot be resolved, it waits under a Ticket while the full
//     list is fetched from the peer.
//   - An effect is an action that the caller must execute.
package hare
