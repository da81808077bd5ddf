// Package pool makes the mempool (pkg/mempool) safe for concurrent use, and loads it from
// the database.
// A transaction is pending while it is verified and not executed. It is packed once a proposal or a block of a future
// layer lists it, and is then not proposed again. A snapshot is an account with its pending transactions. A reload
// replaces accounts of the pool by their snapshots.
//
// The journal has the transactions that arrive during a reload. endReload(nil) ends a reload without changing the pool.
//
// Invariants:
//   - Transactions of the pool are stored, or are being stored by the caller that added
//     them. If storing fails the caller must call Invalidate, and the pool is reloaded.
//   - The lock is never held during a query. Transactions that arrive during a reload are
//     recorded, and added again after it.
//
// Failure: a pool that cannot be reloaded stays as it is. Its selections may then be
// poor, but not wrong. Repair tries again.
package pool
