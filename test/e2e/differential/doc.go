// Package differential checks that Smeshery gives unusual objects the verdict that go-spacemesh gives.
//
// Each test generates the history of a network, and starts whole nodes on it. There is no PoET service and no PoST
// data, and the nodes verify no PoST. Each case is a subtest with its own peer, identities and accounts. It sends the
// same bytes to all nodes, by gossip or as a dependency. The cases are the rows of the files *_cases_test.go.
//
// A verdict is what can be seen from outside. Each of its words begins with + if it holds, and otherwise with -:
//   - relayed: the node has accepted the message. "dependent" says the same about a message that refers to the object.
//   - disconnected: the node has dropped the sender, because it has rejected the message or a dependency.
//   - atx, ballot, block, certificate, proposal, set, tx: the node has the object.
//   - malicious: the node serves a proof of malfeasance for the identity.
//   - chosen: the node has put the proposal into its own preround message of hare.
//   - proposes, listed: the node has published a proposal in the layer, or one that has the transaction.
//   - applied: the node has executed the layer.
//
// Every node must give the verdict that is recorded in the test's file in testdata. With -go-spacemesh, one node is
// that program, and with -record its verdicts are written there. Two further files override the recording for
// Smeshery: deviations.txt, where it differs on purpose, and crashes.txt, where go-spacemesh has no verdict.
//
// Invariants:
//   - Keys and contents derive from the name of a case. Only the genesis time, and the layer and the voters that a
//     case gets, differ between runs.
//   - A case can run alone, except for an executed block, which needs those before it. Their state roots must be
//     recorded again when the cases of transactions change.
//   - Nothing is sent again. An expected verdict may come four layers late, but an unexpected one is noticed only if
//     it comes within two thirds of a layer.
package differential
