// Package bootstrap is the bootstrap server of a network: it publishes the beacons and the active sets that the
// protocols cannot produce, and serves them over HTTP (spec 08 §12, ADR 0063).
//
//	the node's tables ─► publisher ─► Postgres ─► HTTP ─► all nodes of the network
//
// Invariants:
//   - A document never changes, and all replicas serve the same one: the first replica that commits it wins.
//   - A document is published only if it is needed, because it overrides what the nodes have agreed on.
//   - A beacon and an active set are separate documents, so that no beacon waits for a large download.
//   - The memory of a download does not grow with the active set.
package bootstrap
