// Package proposing makes the proposals of this node's identities (spec 06 §4–§6).
//
//	once an epoch      active set → slots of each identity → VRF proofs → schedule
//	once a layer       identities with slots → opinion, mesh hash, transactions →
//	                   ballots signed in one batch → proposals signed in another → outbox
//
// A member is a local identity with an ATX for an epoch. Its weight gives it slots, and its schedule says in which
// layers they lie. Its first ballot of the epoch is the reference of the later ones. A holder is the replica of
// activation that signs for it.
//
// All identities share the active set, the opinion and the mesh hash. An epoch is
// prepared shortly before it starts, if its beacon is known by then, and otherwise in the
// first layer in which that is possible.
//
// Invariants:
//   - An identity has one ballot a layer: its last layer is stored in the transaction
//     that adds its proposal to the outbox, and only grows. In addition, activation's
//     guard refuses a second signature.
//   - A first ballot is built only after its active set is stored.
//   - Once an identity has a first ballot in the epoch, its beacon and slots come from that ballot, even if others
//     become known.
//
// Failure: whatever is missing in a layer (beacon, active set, a proof, a signature)
// costs the affected identities that layer's reward and is retried in the next one. A
// crash between signing and storing a proposal costs the layer; the guard prevents a different
// proposal. The next leader publishes one that was stored, if it starts before hare's preround.
package proposing
