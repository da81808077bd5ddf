// Package chaos checks that no accident, and no procedure of the guides, cancels an identity.
//
// It runs the program itself, with its commands, its private Postgres and libp2p, in a network with epochs of 12
// seconds. Several farms suffer drawn sequences of accidents side by side, each at a drawn moment, and their operators
// follow the node's advice. Between rounds of sequences the network is restarted from a state that may be old. A
// harness.Observer looks for proofs of malfeasance in all that was ever sent. After each sequence every identity must
// publish again, or the node must say truthfully that the network lacks its last ATX.
//
// The sequences leave out the cases that docs/concepts/signing.md lists as unsafe in any design. A seed determines
// the order in which each farm draws. The timing of the processes decides how far each farm gets in a round.
//
//	go test ./test/e2e/chaos -timeout 0 -rounds 100 -farms 4 -seed 1
//
// -only selects accidents by their names. TestSequences needs micromamba, which provides a newer Postgres.
// TestSilence checks that the wait for evidence stops no network whose other nodes have fallen silent.
//
// With -program and the program of release 0.1.0, TestKnownFaults finds its three faults. With that of release 0.2.0,
// TestKnownFaultOfAStalePeer and TestKnownFaultsOfReplicas find theirs.
// TestSequencesOfReplicas draws accidents for a node on two machines, in a network that is not restarted.
//
// It has no files besides tests.
package chaos
