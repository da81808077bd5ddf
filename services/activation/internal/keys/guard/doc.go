// Package guard holds the keys of identities and signs with them, once for each slot.
//
// An identity that signs two messages for one slot (two ATXs of an epoch, two ballots of
// a layer) is malicious to the network for ever. The guard prevents that, whatever
// crashes, and even if another process assumes that it holds the identity:
//
//	request ─► lease trusted? ─► one transaction:                      ─► sign
//	            (local clock)     lease still has the term · slot       (after the
//	                              not in quarantine · row is new, or     commit)
//	                              has the same bytes · audit
//
// The row (identity, kind of slot, slot) → blake3 of the exact bytes, including network
// prefix and domain, is committed durably before the signature is computed. The same
// bytes may be signed again, others never. The table of pkg/signing defines the slot of a
// request, and whether it needs one. Other requests are refused; arbitrary bytes cannot be
// signed.
//
// Batches. Thousands of requests use one statement, and each has its result. In a batch
// the first request for a slot wins.
//
// Ownership. The statement that writes the row compares the lease's term, with the lease
// locked for share: a process that lost its lease without noticing writes nothing, and
// the next holder's term begins after all rows in progress.
//
// Backups. A restored database lacks the newest rows. Quarantine marks how far slots may
// have been signed in them; up to there nothing is signed, in each kind of slot. Losing a
// reward is acceptable, malfeasance is not.
//
// Failure: after any error nothing is signed, and a retry is harmless. After a crash
// behind the commit the slot has its row, and a retry signs the same bytes.
package guard
