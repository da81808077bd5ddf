// Package beacons runs the beacon protocol of pkg/beacon for this node (spec 05 §12–§18):
// there is one protocol, which receives ballots, gossip, the clock and fallbacks, and
// provides the beacons of all epochs.
//
//	ballots ─ Report ──┐                    ┌─► Adopt: row, tortoise, event
//	gossip ── Handle ──┼─► beacon.Protocol ─┼─► gossip.round.*
//	clock ─── Run ─────┘         ▲          └─► signatures and proofs, in one batch
//	                             └── signed ───────────┘
//
// A step is one call of the protocol. Its effects say what to store, sign and publish, and when to call it again. A
// fallback is a beacon from another source than the protocol. A toss is a message of the weak coin.
//
// Invariants:
//   - Beacon returns what the protocol decided and what is stored or will be: storing
//     a beacon is retried with every wake-up.
//   - Local messages are published once, after the protocol accepted them; when gossip
//     delivers them they are accepted without validation.
//   - Locks: the protocol's comes before the engine's, never the other way around.
//
// Failure: a signature that is refused or late costs a vote. A process that starts in the
// middle of an epoch does not take part in its protocol; in a network of one node that
// would leave the next epoch without a beacon, which the standalone rule provides (see
// Fallbacks).
package beacons
