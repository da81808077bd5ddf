// Package launch creates the files of a network: the configuration that all nodes share, the keys of its services,
// and values for the Helm chart (docs/design/consensus.md).
//
// A new network starts from a preset, whose times are scaled to its layers and epochs. The epoch and the cycle gap are
// the shortest with which the members' largest hard disk earns in full, within its workload rating.
//
// A restarted network keeps its genesis and its calendar, and continues from a checkpoint in the epoch in which its
// first new ATXs count.
//
// The services of a network are its bootnodes, PoETs, bootstrap server and certifier. A member is any node that joins
// with the public file. In a PoST proof, a nonce finds about K1 labels and needs K2, of which a node verifies K3.
//
// Invariants:
//   - The public file is checked as a node reads it, and with Options.GoSpacemesh has only settings that that program
//     knows. It pins the checkpoint and the key of the bootstrap server.
//   - Only the directory keys has secrets.
//   - No file is ever replaced, and nothing is left behind after an error.
//
// In a restart, old describes the stopped network. Its layer is 0 if the source is a checkpoint and not a database. It
// is golden if an ATX commits to the golden ATX, which proves the genesis. A final ATX has version 2 as go-spacemesh
// v1.8 defines it. RuleVersions has the first epoch of the strict rules (spec 10), unless go-spacemesh can join.
package launch
