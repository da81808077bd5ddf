// Package replicas has the matrix of faults for a node with replicas: each component is killed, frozen, cut from each
// server, and given a read-only disk. make slice-replicas runs it, and docs/operations/replicas.md has its results.
package replicas
