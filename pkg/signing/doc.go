// Package signing signs messages of identities and verifies signatures (spec 01 §17).
//
// A signature covers network prefix || domain byte || body. Verifier holds the prefix
// and verifies single signatures; Batch verifies many at once with the same results.
// The accepted set of signatures is consensus critical: cofactored equation, canonical
// encodings only, no small-order public key, small-order R allowed (spec 01 §17.2).
//
// Signing requires a typed request. Each request has a body and a slot: an identity
// that signs two different bodies for one slot equivocates, and the network cancels it.
// So the service that holds keys records slot and body before it signs. A kind of
// request that is not in the slot table cannot be signed.
//
// A Record has an identity's highest signed slots, its last ATX and its signing State, and decides what may be
// signed next.
//
// Invariants:
//   - Verify and Batch agree on every input.
//   - An identity's key cannot sign arbitrary bytes; transactions are signed with
//     WalletKey, another type.
//   - Everything here is a pure function; slots are stored by the service that holds
//     the keys.
package signing
