// Package registry is the front end of a PoET: it accepts registrations for the open
// round and returns finished proofs (spec 03 §8, §9.2). Any number of replicas may run
// one.
//
// Registrations that arrive during a write are batched and written after it, so that a
// burst costs few transactions and a single registration has no delay.
//
// Failure: without Postgres registrations fail with internal errors, and clients retry.
// If the worker closes a round before this front end does, registrations are validated
// again for the next round.
//
// A newcomer is a key with neither an ATX nor a certificate. The more of them a round has, the more work the next one
// needs, so that a flood leaves places for all others.
//
// A round's members are its registrations. A proof is read, cached and sent in pieces. The challenge for proofs of work
// changes with the root of each new proof.
package registry
