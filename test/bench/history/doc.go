// Package history generates a network of any size for benchmarks: its past as a source.Rows, and the signed messages
// with which it continues.
//
//	older epochs │ current epoch: all ballots up to Last │ live layers ┃ next epoch: live layers
//
// The past has true ids, votes, opinion hashes, rewards and state roots, so that a node accepts it as its own. Its
// signatures, VRF proofs, PoST proofs and most keys are noise of the true size. It has no transactions. All that
// follows Last is valid: Network signs the live layers, and Intake signs new ATXs.
//
// An identity is a number, which is its position among the ATXs of each epoch:
//
//   - The first 200 are heavy, with 95 % of the weight. They fill the committees of hare, because a search for a
//     committee among millions of equal identities would take minutes for each round.
//   - The node's local identities follow. Like all further ones they have one unit, and one ballot in an epoch.
//   - These and some more vote in the live layers. Their VRF nonces are searched for that, which takes as many tries as
//     the epoch has ATXs. One evaluation of the VRF gives eight tries, except for local identities.
//   - The last ones have no ATX for the next epoch yet, and publish it through Intake. Newcomers have their positions.
//
// Invariants:
//   - The same parameters and size give the same bytes.
//   - Keys and ids are in files. Memory holds at most one active set, and about 100 bytes for each layer.
package history
