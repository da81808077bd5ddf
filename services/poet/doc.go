// Package poet is the service that proves elapsed time: it accepts registrations over
// HTTP and gRPC, closes rounds by the network's calendar, does their sequential work and
// publishes proofs (spec 03).
//
//	nodes ─► front end (any number) ─► Postgres ◄─ worker (one, by lease) ─► disk
//
// An identity registers a challenge, and so becomes a member of the open round. The statement is the Merkle root of a
// closed round's members. The worker hashes leaves on it, one after another, and the proof shows how many.
//
// The front end is the registry with its listeners. A large response is read and sent in pieces. The cycle gap is the
// time between the end of a round and the start of the next one. A certifier issues certificates, with which identities
// register in place of a proof of work.
//
// Invariants:
//   - An acknowledged registration is in the statement of its round
//     (services/poet/internal/db).
//   - A round has one statement, which is written once, in a transaction.
//   - The protocol is the same as on other PoET servers; nodes see no difference.
package poet
