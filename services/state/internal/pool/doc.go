// Package pool makes the mempool (pkg/mempool) safe for concurrent use, and loads it from the database.
//
// A snapshot is an account with its pending transactions. A reload replaces accounts of the pool by their snapshots.
// An arrival is a batch of transactions that the pool has accepted, and that its caller then stores. The journal has
// the arrivals that a running reload may miss in the database.
//
// Invariants:
//   - The pool knows each pending nonce that it has accepted, whether that is stored or is being stored.
//   - The lock is never held during a query. A reload therefore adds its journal again at its end.
//
// Failure: the pool is stale if it may have transactions that are not stored. It is behind if it has missed a change of
// the ledger, and then selects nothing and fails the requests of clients. Repair ends both.
package pool
