// Package plan decides which identities get a worker now. It is pure, and knows no capacities:
// Kubernetes' scheduler decides where a worker runs, and whether it fits (ADR 0026).
//
// Invariants:
//   - From the middle of its cycle gap on, every proof that can be made has a worker.
//   - Work that waits for one Kubernetes node never delays that of another.
package plan
