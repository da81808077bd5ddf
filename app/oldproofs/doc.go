// Package oldproofs checks that the configured PoST parameters are those with which old ATXs were made
// (docs/design/signing.md).
//
// A signature covers only the genesis. So in a network with the same genesis and harder parameters, an old ATX proves
// that its identity is malicious. With easier ones, a new ATX proves that to each node that has the old parameters.
//
// Invariant: no sample decides that parameters are not harder, because a slight change fails only a few proofs.
package oldproofs
