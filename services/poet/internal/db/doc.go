// Package db has the tables of the poet service: its identity, rounds with their
// registrations, and finished proofs (spec 03 §9.1).
//
// A registration is stored in a transaction that locks its round for share; a round is
// closed in one that locks it for update. So the statement includes every acknowledged
// registration, and none is acknowledged after it.
//
// A round's members are the registered challenges, and its statement is their Merkle root. A proof is stored in pieces.
// A transaction is fenced if it fails once another replica has the worker's lease.
package db
