// Package beacon implements the agreement on one 4-byte random value for every epoch
// (spec 05 §12–§18): identities propose values with their VRF, vote on them in rounds,
// and break ties with a weak coin. The protocol in epoch e computes the beacon of epoch
// e+1. Beacons may also come from ballots of other identities and from bootstrap
// updates.
//
// Protocol is the state machine. Its states are Idle, Proposing, FirstVoting, Voting
// and Tossing; the last two alternate until the last round. Its inputs are Tick (the
// clock), Handle (a gossip message), Signed (a requested signature),
// ReportBallot, Fallback, Join and SetSync; every input returns Effects.
//
// Invariants:
//   - A known beacon is replaced only by a bootstrap update (spec 05 §18.3–4).
//   - Local messages are validated by Handle before they are in Effects.Publish, and
//     are published only if accepted.
//   - Each identity signs once per phase or round; the signer's guard rejects a second
//     signature.
//   - Only beacons are persisted. After a restart, the protocol does not participate
//     until the next epoch, so that it cannot vote twice (spec 05 §20.1).
//   - With Rounds = 0 the protocol does not run and rejects all messages; beacons then
//     come only from ballots and bootstrap updates. The same holds for the beacons
//     of epochs with the strict rules (spec 10 §9).
//
// Terms:
//   - A member is an identity with an ATX for the epoch, and a participant is a local member.
//   - A proposal is valid if it and its ATX are in time and its proof passes the strict threshold. It is potentially
//     valid if they are late by at most the grace period and the proof passes the loose threshold.
//   - A first vote lists proposals. Each later vote of that voter has one bit for each proposal in the list.
//   - A margin is the weight for a proposal minus the weight against it. The weak coin decides if it is too small.
//   - A side is all reported ballots of an epoch that have the same beacon.
package beacon
