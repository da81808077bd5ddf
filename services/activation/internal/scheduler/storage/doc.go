// Package storage keeps the inventory of disks and PoST data, and turns it into tasks (docs/design/storage.md). All
// state is in Postgres, so several activations may run it at once. Go decides; SQL locks, loads and stores.
//
// Three things change the inventory: a worker announces a disk with its copies, a worker finishes a task, or an
// operator requests a drain, a move or a deletion. Each is a reconciliation: one transaction that locks the identities,
// stores the change, asks package inventory for their plans, and submits or cancels the tasks of those plans.
//
// Invariants:
//   - Workers are not trusted. Proofs, proofs of work and VRF nonces are verified before they are stored, and a disk is
//     named by the hash of its secret.
//   - An unused copy is deleted only after the used copy was verified without it (verification.go).
//   - An operator's permission to delete or compute labels ends when the database may have been restored
//     (confirmations.go).
//
// Provider is how an identity asks for its initialization and its proofs.
package storage
