// Package catchup computes the sync state of a node and finds the layer from which on
// it differs from a peer (spec 08 §8, §9).
//
// State has three states. NotSynced is the initial state, and the state of a node that
// is too many layers behind. In GossipSync, data and state are complete and gossip is
// processed, but missed gossip messages may still be relevant; it ends after some time
// without errors. In Synced everything is enabled.
//
// ForkFinder compares the aggregated hashes of a peer and of the node by bisection, to
// find the last layer on which they agree. It caches agreements, so that the next
// search starts there.
//
// Review selects layers that are listed again because votes do not decide them.
//
// Quorum decides when enough peers have done the same task that the others need not be waited for.
//
// Invariants:
//   - ATX-synced, once set, is never reset.
//   - A search requests only ranges for whose ends the peer has sent hashes, and it
//     always ends, because every response reduces the range.
//   - A restarted node starts with NotSynced and no agreements.
package catchup
