// Package node is the operator's client of smeshery.v1, its only connection to the Spacemesh node
// (docs/design/kubernetes.md).
//
// It follows the streams of the node's status and identities, and polls its work, into an immutable Snapshot, so that
// the load on the node does not depend on how often controllers run. After a failure it connects again; meanwhile the
// snapshot has the error, and the identities that were last known.
package node
