// Package testnet runs a network of several whole nodes on one machine: each has its own
// process, database, keys and ports. Node 1 is the bootnode and has the PoET.
//
// The files of a network are in its directory: plan.json has the ports, node-N the data and
// the log of a node, and control.sock accepts commands while the network runs.
//
// Some nodes can be run by a go-spacemesh program. Interop checks such a network.
//
// For a network in Kubernetes, WriteCluster writes the values of the Helm chart, and Attach
// observes its nodes.
package testnet
