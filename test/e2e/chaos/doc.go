// Package chaos checks that no fault, and no procedure of the guides, cancels an identity.
//
// It runs smeshery itself, with its commands, its private Postgres and libp2p, in a network with epochs of 12 seconds.
// TestSequences injects random sequences of faults into several farms side by side, each at a random moment, and their
// operators follow the node's advice. Between rounds of sequences the network is restarted from a state that may be
// old. A harness.Observer looks for proofs of malfeasance in all that was ever sent. After each sequence every identity
// must publish again, or the node must say truthfully that the network lacks its last ATX.
//
// The sequences leave out the cases that docs/concepts/signing.md lists as unsafe in any design. A seed determines
// the order of each farm's faults. The timing of the processes decides how far each farm gets in a round.
//
//	go test -tags e2e ./test/e2e/chaos -timeout 0 -rounds 100 -farms 4 -seed 1
//
// -only selects faults by their names. TestSequences needs micromamba, which provides a newer Postgres.
//
// The other tests:
//   - TestSequencesOfReplicas injects faults into a node on two machines, in a network that is not restarted.
//   - TestSilence checks that the wait for evidence stops no network whose other nodes have fallen silent.
//   - TestKnownFaults runs fixed scenarios, each of which needs one of the protections.
//   - The tests TestUnprotected run the same scenarios with binaries that lack these protections, which they build with
//     go build -overlay. The observer must then find a proof in each scenario. That shows that the suite can fail.
//
// It has no files besides tests.
package chaos
