// Package hare runs pkg/hare live: one goroutine drives the sessions of both versions,
// requests proofs and signatures from activation, receives and publishes gossip, and
// passes outputs on (spec 05 §4–§11).
//
//	OnLayer ─┐                              ┌─▶ Keys: proofs, signatures ──┐
//	Handle ──┼─▶ mailbox ─▶ Driver (cores) ─┼─▶ Publisher: gossip.send.*   │
//	rounds ──┘      ▲                       ├─▶ Node: coin, malfeasance    │
//	                │                       └─▶ Results: the layer's block │
//	                └──────────────── results ◀────────────────────────────┘
//
// A version is hare3 or hare4, and its core is the pure state machine. A session decides one layer, in iterations of
// several rounds. An identity speaks in a round if its VRF proof wins seats in that round's committee. A preparation
// gets these proofs, and counts their seats, before the session asks for them.
//
// A draw is the first part of a VRF proof. It is cheaper to make, and shows whether the proof can win a seat. A holder
// is the replica of activation that signs for an identity. A compact message of hare4 has shortened ids of proposals.
// An exchange gets their full list from the sender, and a ticket names the message that waits for it.
//
// Invariants:
//   - Only Run's goroutine calls the cores. It never waits for I/O.
//   - Proofs and seats are prepared ahead of their rounds, from the end of the
//     previous session on if both have one active set, so that a round costs one request for signatures. What
//     failed is requested again when the session needs it.
//   - Seats that were counted here are not validated again when the local message is
//     signed. Its signature is verified after hare accepted it, on the way to gossip.
//   - A driver starts no session of a layer that had started before it: it does not
//     know the messages of an earlier process. Signatures pass activation's guard
//     anyway, and a refusal only costs the reward.
//   - Proposals are added before the layer's preround; the store is shared with the
//     block generator and has its own lock.
//
// Failure: without activation, local identities are silent in the round; without gossip,
// their messages are lost. A full mailbox replies busy, which does not count against the
// peer.
package hare
