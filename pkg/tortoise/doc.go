// Package tortoise counts the votes of ballots for blocks, decides which blocks are
// valid, computes the local opinion on every layer and encodes it as the votes of the
// next ballot (spec 06 §8, §9).
//
//	ATXs, beacons, blocks ──┐                        ┌── Updates ──▶ mesh ── OnApplied ─┐
//	ballots: Decode, Store ─┼─▶ layers and margins ──┤                                  │
//	hare, coin, malfeasance ┘        ▲               └── EncodeVotes ─▶ next ballot     │
//	                               Tally ◀──────────────────────────────────────────────┘
//
// There are two ways to count. In verifying mode, which is cheap, only ballots
// that agree with the local opinion count. In full mode every vote of every
// ballot counts for or against every block. becomeFull and becomeVerifying are
// the only transitions.
//
// A ballot encodes its votes as differences to the votes of a base ballot. Decoded votes
// are a chain with one entry per layer; ballots share equal parts (see chain). Full
// counting reads the shared parts once for all ballots of a layer, not once per ballot.
//
// Invariants:
//   - Layers up to Evicted are dropped: ballots can neither vote on them nor use them
//     as a base. Layers up to Processed are counted. Verified may decrease.
//   - A ballot is stored only if its votes match the signed opinion hash.
//   - Sums of weights are exact, so the order of counting does not matter. The state
//     depends only on the sequence of inputs.
//   - Updates returns the same results until OnApplied reports that they were applied.
//   - Time and memory for a ballot are proportional to its layers and exceptions, which
//     Decode limits. No input causes a panic.
//
// A window of mainnet has 5.4 million ballots. Each takes about 100 bytes, without pointers
// (see row). Restore rebuilds the state from stored objects (spec 06 §9.14), with digests in
// place of the ballots (EncodeDigest).
//
// A Tortoise is not safe for concurrent use.
//
// Terms:
//   - A vote or a validity is for a block, against it, or abstains. An exception is a vote that differs from the base.
//   - An opinion is all votes up to a layer. Its hash includes the hash of the layer before.
//   - A margin is the weight for a block minus the weight against it. Beyond the global threshold it decides.
//   - A side has the lead if its margin is beyond the local threshold, or if it has two thirds of the cast votes.
//     A layer that was verified keeps its verdict while less than a third of the expected weight has voted on it.
//   - A trusted layer is decided by a History instead of votes, because old votes can be forged later.
//   - A layer is terminated once hare's output is known or no longer awaited (Zdist layers). That output stands in for
//     votes in the last Hdist layers. The window is the number of verified layers that are kept.
//   - A height is counted in PoET ticks. A ballot counts only for blocks up to the height of its ATX.
//   - A good ballot has the right beacon, the local opinion, and at least the reference height (refHeight) of the layer
//     before it. totalGood minus a layer's goodUncounted is the good weight that has voted on that layer.
//   - A ballot with a bad beacon is delayed: it counts only some layers later. Under the strict rules, so is one with
//     too few slots, and an ATX with two different declarations is contradicted and has no weight (spec 10 §5).
//   - A segment is a part of a chain, and a walker carries the weight of all ballots that share a segment.
//   - A row is a stored ballot, its kind has the values that it shares with others, and its place says where it is.
//   - A Trial decodes ballots as if earlier ones were stored, without changing the Tortoise.
package tortoise
