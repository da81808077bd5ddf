// Package multinode tests networks of several nodes or processes: a testnet, the sync beside peers that lie, a node
// under attack, a switch of the rules, and a node with a process for each service.
// `make e2e SUITE=multinode` runs it.
package multinode
