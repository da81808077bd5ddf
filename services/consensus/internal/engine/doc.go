// Package engine holds the state of consensus. The Engine validates and stores ballots and proposals, counts their
// votes, and makes the state service ("the state") apply the blocks that win.
//
// # Nouns
//
//   - A ballot has an identity's votes on blocks, as differences from a base ballot. The identity's first ballot of an
//     epoch, its reference, names an active set: the ATXs whose weight decides how many slots it has for voting.
//   - The tortoise counts the votes, and verifies layers. Hare's output is a layer's block until then, and a
//     certificate proves that output to nodes that did not take part.
//   - A layer is processed when its votes were counted, and applied when the state has executed its block. The mesh
//     plans what to apply or revert. Marks are the rows that record this progress.
//   - A layer is final when it is verified and applied, unless a third of the weight is silent (package finality).
//   - The Index has the ATXs of the tortoise's window in memory, by their target epoch.
//   - A feed is a table of another service that is read in the order of its rows (docs/design/services.md). The feeds
//     are read to their ends before a layer is processed, and whenever a ballot refers to an unknown ATX.
//
// # Further terms
//
//   - A ballot's sponsors are the ATXs whose ballots depend on it. Their budgets can pay for its active set, and
//     their allowances for the memory of its votes.
//   - A ballot is unservable while a new node cannot validate it, because it depends on a pruned active set.
//   - A chain is a list of fetched ballots that build on each other, and a link is the validation of one of them. They
//     are validated in a trial, a view of the tortoise that also has the earlier links.
//   - To resolve an active set is to look up its ATXs in the Index. Sets are stored in pieces, which they share.
//   - A certified block is awaited until it is stored. A layer is lost if the state had applied it, and now lacks it.
//   - A digest has what the tortoise needs of some ballots of a layer.
//   - The Oracle counts an identity's seats in the committees of hare and of the certifiers.
//
// # The way of a ballot
//
// Handlers validate ballots in parallel. They never wait for a peer, but report what is missing, which gossip fetches.
// The budget limits how many new active sets an ATX can have fetched in a layer. One writer stores the valid ballots in
// batches, and only then does the tortoise count them. So Open can rebuild everything from Postgres.
//
// # Locks
//
// The tortoise, the index and the mesh change together, so they are fields of the Engine under one lock, Engine.mu
// (docs/design/consensus.md). It is not held while signatures are verified. Loops over a whole epoch or active set hold
// it for one piece at a time, or read a view without it.
//
// ActiveSets, Certificates, the Oracle and the beacons each have their own state and locks, and call the Engine for the
// rest. Locks are taken in this order: Engine.processing, Certificates.mu, the locks of the other helpers, Engine.mu.
package engine
