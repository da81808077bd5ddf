// Package failover has the matrix of faults for a node with replicas: each component is killed, frozen, cut from each
// server, and given a read-only disk. A second matrix has a node on two machines beside a real peer, for the faults
// that leave a machine connected to its servers. make e2e SUITE=failover runs both, and docs/operations/failover.md has
// their results.
package failover
