// Package validator is the part of activation that validates and stores what the network sends:
// ATXs, PoET proofs and malfeasance proofs (spec 03 §17, spec 04).
//
// It serves the subjects of gossip and sync, passes each batch to package intake, and replies with
// a validation result for each object. Package verifying shares the cores among PoST proofs. After a
// commit it notifies the followers of the feeds.
//
// It has no keys and runs no identity. It reports ATXs of local identities to Keys, because another
// node may have signed them.
//
// Failure: an internal error fails the requests of its batch, and is never a validation result.
//
// Gossip is validated only while the node is listening, which means that it has what new ATXs build on. A preserved ATX
// was kept through a checkpoint or an import, and is validated again at the start. An outcome's Effects are what it
// stores. A weak PoST proof needs only a part of its data (post.Proof.IsWeak).
package validator
