// Package db has gossip's tables: the progress of syncing, what witnesses have listed and which peers lag
// (docs/design/signing.md), the peer ids of the replicas, and the lease of the replica that syncs.
package db
