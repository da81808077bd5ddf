// Package activation is the service that owns ATXs, PoET proofs and malfeasance proofs, and the keys
// of identities. It composes three parts:
//
//	internal/keys       holds keys and leases, and signs behind the guard against equivocation
//	internal/validator  validates and stores what the network sends, and notifies followers
//	internal/scheduler  leads each identity to its ATX, and assigns PoST work
//
// It also exports what commands need to change the database of a stopped node.
//
// A live service follows the network, and any other replays history. The holder holds the leases of this process's
// identities. A Restore replaces the ATXs by a checkpoint, after moving the old tables to an archive schema.
package activation
