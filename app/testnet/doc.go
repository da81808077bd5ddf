// Package testnet runs a network of several whole nodes on one machine: each has its own
// process, database, keys and ports. Package launch creates the network, and node 1 is its
// bootnode, its PoET and its bootstrap server.
//
// The files of a network are in its directory: network has the files of package launch, plan.json
// the ports, node-N the data and the log of a node, and control.sock accepts commands while the
// network runs.
//
// A Plan has what stays the same for all starts: the accounts, and each Node with its addresses. A Member is a node of
// the running Network, with its process.
//
// Some nodes can be run by a go-spacemesh program. Package test/interop checks such a network.
//
// Attach observes nodes that run elsewhere, such as in Kubernetes.
package testnet
