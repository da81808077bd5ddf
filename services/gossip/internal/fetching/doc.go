// Package fetching requests objects from peers by their hashes, and has the service that
// owns them validate and store them (spec 08 §6.4 to §7.3).
//
//	Fetch ─► fetch.Queue ─► batches ─► peers ─► objects ─► owner ─► outcomes
//	             ▲                                           │
//	             └──────────── missing dependencies ─────────┘
//
// All callers that need a hash share one request for it. It goes to the peer that
// announced the hash, or to one of the best peers. If the peer does not have the object,
// or does not reply in time, the next peer is asked. A peer whose object is rejected is
// disconnected, and the object is requested from others, because a peer can send anything
// for a hash.
//
// Invariants:
//   - An object that no peer has is requested from each peer at most once.
//   - Received bytes count against Config.Memory until their owner has validated them.
//     A response above it is dropped and requested again later. Its objects fail only if it cannot
//     fit beside those that wait for their dependencies.
//   - Dependencies are fetched up to a maximum depth and number. No request waits for the place of
//     another, so that objects which depend on each other cannot block.
//   - Work for a hash ends when its last caller leaves.
package fetching
