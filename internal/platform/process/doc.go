// Package process supervises programs that belong to this process: one that exits is
// restarted with backoff.
//
// Invariant: no program outlives this process. A stop sends SIGTERM and, after a grace
// period, SIGKILL; the kernel kills the programs when this process dies.
package process
