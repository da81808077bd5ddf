// Package atxcache holds the ATXs of some epochs for consensus: which identities are
// eligible in an epoch, and with what weight (spec 04 §13).
//
// The ATXs of a target epoch are one table, numbered in the order in which they were added,
// with a hash index by ATX and one by identity. A subset, such as an active set, is a Set:
// one bit for each number. An ATX takes 85 bytes, and 11 to 22 in the indexes. There are no
// pointers in them, so the garbage collector does not read them.
//
// Invariants:
//   - The first entry for an ATX is kept. An entry never changes or moves.
//   - Numbers are valid only for their table: they are never stored or sent.
//   - Only open epochs accept entries.
//
// A Cache has no lock. Concurrent reads are allowed while there is no write. A View may also
// be read during writes, so that a loop over millions of ATXs needs no lock.
package atxcache
