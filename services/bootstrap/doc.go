// Package bootstrap is the bootstrap server of a network: it publishes the beacons and the active sets that the
// protocols cannot produce, and serves them over HTTP (spec 08 §12, docs/design/consensus.md).
//
//	the node's tables ─► publisher ─► Postgres ─► HTTP ─► all nodes of the network
//
// The timetable says when a document is due. A document is planned if no protocol could have produced its content, as
// in the first epoch, and is otherwise a fallback. A computed beacon is the protocol's result at this node. It is not
// published, and is only served to nodes that say that they have missed it.
//
// For nodes that join, the server also signs a trusted layer, and serves the history that leads to it.
//
// Invariants:
//   - A document never changes, and all replicas serve the same one: the first replica that commits it wins.
//   - The servers of a strict network agree without reaching each other: they derive each beacon from their key, and
//     publish no active set.
//   - A document is published only if it is needed, because it overrides what the nodes have agreed on.
//   - A beacon and an active set are separate documents, so that no beacon waits for a large download.
//   - The memory of a download does not grow with the active set.
package bootstrap
