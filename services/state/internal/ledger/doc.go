// Package ledger executes layers: it applies and reverts them with the state machine
// (pkg/vm), in order, and reads accounts through a cache. A run of consecutive layers
// is loaded and written together. The tip is the highest applied layer.
//
//	load (all cores): transactions ─► accounts ─► signatures
//	apply (pure):     vm.Machine.Apply
//	write (one database transaction): accounts, results, rewards, marker, event
//
// The effects of a layer are its changed accounts, results and rewards. A transaction of a block is ineffective if it
// could not be executed. The hooks keep the mempool in step with the ledger. A marker's Seq differs each time that a
// layer is applied, so it identifies a tip.
//
// Invariants:
//   - A layer is in the database entirely or not at all. Its marker is a row of
//     state.layers, which has no gaps after the effective genesis.
//   - The writing transaction holds the lock of layers, and fails unless the tip is the
//     one that the layer was computed on. So no layer is built on a state that another
//     process changed, or that a commit of unknown outcome changed.
//   - The cache has accounts of the tip only. Commits update it; reverts and unknown
//     outcomes invalidate it.
//
// Failure: an error leaves the state unchanged, unless the connection was lost in the
// commit. A retry reads the rows and returns the stored result.
package ledger
