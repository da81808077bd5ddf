// Package recovery restores a checkpoint: accounts, ATXs and marriages of a snapshot replace
// a node's history (spec 07 §11.4–§11.7).
//
//	lock ─► restored already? ─► request ─► no services connected? ─► one transaction
//
// The transaction moves the schemas of state and consensus, and activation's tables of ATXs
// and proofs, to backup_<unix seconds>_<schema>, creates empty ones, and fills them while it
// downloads the file, so that neither memory nor a local disk limits its size. Data of
// local identities is not changed, above all the signing guard.
//
// Invariants:
//   - After a crash the database has the old history or the new one, never parts of both.
//   - The lock is the lock of migrations (store.LockMigrationsTx): of several processes that start
//     together one recovers while the others wait. If it dies, the next one recovers.
//   - The restored layer is stored in the database, so a repeat changes nothing.
//
// Failure handling: every error stops the start, without any change. That includes a server that is unavailable,
// because the node would sign on a history that its network has left. A node that has recovered needs no server.
//
// A Restart is the same step for a standalone network that has paused for long. Its checkpoint is the database itself,
// so nothing is archived or read: one transaction moves the effective genesis (docs/design/consensus.md).
package recovery
