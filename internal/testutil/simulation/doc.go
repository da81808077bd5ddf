// Package simulation runs whole networks in virtual time: TestSimulation is the test that nodes agree in
// spite of a bad network, of crashes and of peers that lie (docs/development/testing.md).
//
// Each network is a bubble of testing/synctest. Each node runs the services consensus and gossip as a
// real node does, from the validation of a message to the syncer, over a bus and tables in memory. The
// simulation stands in for the rest:
//   - Activation signs what is requested and publishes ATXs that are given: there is no PoST and no PoET.
//   - State executes blocks with the real VM, and selects all pending transactions.
//   - The transport delays, loses, repeats and reorders messages, and splits the network. Peers serve
//     requests with the real server and the rate limits of go-spacemesh.
//   - Signatures and the VRF proofs of ballots are real, but those that the simulation has made are not
//     verified again. All other VRF proofs are hashes.
//
// A node crashes at any moment, or between two transactions. A lying peer has the data of a node, no
// identity, and one of the lies of package peertest.
//
// After each layer these invariants are checked:
//   - Nodes that were connected for long enough agree on certificates, on aggregated hashes, on
//     applied blocks and on state roots, and verify new layers.
//   - No key is asked to sign two messages in one slot.
//   - An identity that equivocated is malicious for every node, and no other is.
//   - No node bans another node, or rejects a message that another node has sent or relayed.
//   - No service ends, and none logs an error.
//
// TestLife and the stories run launched networks from `smeshery network create`, with its default timing or with daily
// epochs. Two of their nodes have a PoET and a bootstrap server, which are models that fail with their nodes. Such a
// network grows, shrinks, stops and splits, and must keep what docs/concepts/assumptions.md says.
//
// TestFinality splits and shrinks such networks, and checks which layers the nodes report as final.
//
// A further test checks that the memory of consensus does not grow with the number of layers.
//
// A seed determines the network, its rules, its keys, its faults, and the delays and losses of its messages. It does
// not determine the order of goroutines that run at the same moment, or which peers the syncer asks
// and when. So two runs of a seed are similar, but not equal, and a failure may need several runs to
// occur again.
//
// It has no files besides tests.
package simulation
