// Package roundstore stores a PoET round's sequential work on disk, so that a crash
// loses only the work since the last checkpoint.
//
// The work adds leaves to a Merkle tree. Only one layer of that tree is stored. An opening
// collects the paths to the leaves that the proof shows, and recomputes what is below that layer.
//
// A round's directory holds three files:
//
//	layer.bin  the nodes of the stored layer, 32 bytes each
//	work.bin   the last checkpoint, with a checksum
//	proof.bin  the proof, once there is one, with a checksum
//
// Invariants: work.bin and proof.bin are replaced by renaming a synced file, so each is
// whole or absent. layer.bin is synced before the checkpoint that refers to it, and
// nodes after the checkpoint are removed on opening. So a resumed round gives the same
// proof as an uninterrupted one. Damage that cannot be repaired in this way is reported
// as ErrLost.
//
// The protocol is in package poet (spec 03 §3, §10).
package roundstore
