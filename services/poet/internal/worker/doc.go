// Package worker closes rounds on time, does their sequential work, and publishes the
// proofs (spec 03 §9.3, §10). One replica at a time holds the lease and works; the files
// of a round are on its disk.
//
//	open ─► closed (has a statement) ─► in progress ─► proved
//	                                      └─► skipped: ended before its work began
//
// Failure: a crash costs the work since the last checkpoint (internal/poet/roundstore).
// Another replica that takes over has no files and restarts the round with the remaining
// time: fewer leaves, the same deadline. Without Postgres the work continues, and the
// proof is saved once Postgres is available.
//
// A round's statement is the Merkle root of its members, the registered challenges. The work is to hash leaves on it,
// one after another, until the round ends. The worker is paused while the clock may be wrong.
//
// Each replica deletes the rounds before the last four proved ones, with or without the lease.
package worker
