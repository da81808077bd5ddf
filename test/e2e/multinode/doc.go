// Package multinode tests networks of several nodes or processes: a testnet, the sync beside peers that lie, a node
// under attack, and a node with a process for each service. `make e2e SUITE=multinode` runs it.
package multinode
