// Package simulation runs whole networks in one goroutine with a virtual clock: TestSimulation
// is the test that nodes agree in spite of a bad network and of crashes.
//
// A node composes the protocol packages in the order in which services/consensus, state and
// gossip do, with tables in memory. The transport delays, loses, repeats and reorders messages
// and splits the network. Requests between peers take no time, because a stream repeats what is
// lost. ATXs are given: there is no PoST and no PoET. Signatures and VRF proofs are real, but
// what a key of the simulation has signed is verified only once.
//
// A seed determines everything: the network, its faults and every message. After each layer
// these invariants are checked:
//   - Nodes that were connected for long enough agree on certificates, on aggregated hashes, on
//     applied blocks and on state roots, and verify new layers.
//   - No key is asked to sign two messages in one slot.
//   - The memory of the protocol packages does not grow with the number of layers.
//   - An identity that equivocated is malicious for every node.
//
// It has no files besides tests.
package simulation
