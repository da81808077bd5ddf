// Package syncing completes the node's data from peers after it has missed messages (spec 08 §8, §9;
// docs/design/consensus.md).
//
//	lists of ATXs ─► ATXs of each epoch ─► ballots of each layer ─► certificates ─► consensus
//
// The ATXs of past epochs come first, because ballots have no weight without them. Then layers are
// completed in order, and consensus processes those that it did not process by itself. In the
// meantime the lists of the current epoch and the lists of malicious identities are compared again and
// again with what is stored.
//
// Each step is a round: several peers get the same task, which is to list something and to deliver what the node lacks
// of it. The step is done when three of them have finished it, or two of three. The other tasks continue in
// the background, one of each kind for a peer, until they succeed or show that the peer lies.
// A listing is a peer's list without the ids that the node knows. It is whole if the peer has listed nearly all of
// these too. A claim counts how many listed objects a peer has delivered, and is dubious once too many have failed. A
// window has the peers' lists of ballots for a span of layers.
//
// The Syncer decides whether the node participates: it does after it has completed its data, and has
// then received gossip for some time, or if it has missed no more than the last layer.
//
// The peers of which the node has all ATXs of a past epoch are recorded as its sources, so that old lists are not read
// again after a restart. For everything else, what is stored shows where to continue. Only a survey trusts no
// source: it lists the last two epochs whenever the node may have missed ATXs, and identities sign none until it has
// ended. Any peer can answer a survey, also a stale or a new one. So the status also says whether a witness has: a peer
// that lists the ballots with which a large part of the weight of other nodes has voted in the last layers
// (docs/design/signing.md). Witnesses also list the older epochs that the node has synced without one. The database
// records which they have. Package survey has the state machine, and the surveyor is the actor that drives it.
//
// Once in a layer, some peers are asked for their hash of the last evicted layer. No import can settle a difference
// there, so it is only reported, as a sign of a fork.
//
// Further terms:
//   - A turn is a peer's lock for one kind of task. The width of a round is the number of peers that it asks at once.
//   - A sample is the first few objects of a list. They are fetched first, so that a false list fails cheaply.
//   - The overflow of a listing is a file with the unknown ids that do not fit into memory.
//   - The holders of a ballot are the peers that list it. It is agreed if it has enough of them.
//   - A peer's opinion of a layer names the certified block, and the hash of all layers before.
//   - A gap is a time in which the node may have missed gossip.
//
// Invariants:
//   - Only the lists of peers complete a layer, also while the node participates; its own progress never does.
//   - No layer and no epoch is completed by a clock that peers have not confirmed.
//   - A node without peers stops to participate after one layer.
//   - What few peers list and do not deliver delays nothing. Ballots that most peers list must be stored before
//     their layer is complete, unless it is older than the previous epoch and several attempts have failed.
//   - A past epoch is listed at further peers until three have delivered its ATXs. An empty list counts for nothing.
//   - A node that participates processes its layers itself, unless consensus falls behind.
package syncing
