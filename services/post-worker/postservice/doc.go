// Package postservice proves PoST data for a node that it dials, Smeshery or go-spacemesh, in
// place of the existing post-service (spec 02 §14). It needs neither NATS nor keys.
//
// Differences to the existing one: a process serves any number of directories, each with its own
// connection, and their proofs share cores, disks and RandomX. The work of a proof survives a
// restart. After a failed proof the next request starts another one. A directory that cannot
// be used is retried while the others are served.
package postservice
