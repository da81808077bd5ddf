// Package codec is the SCALE encoding of the Spacemesh protocol (spec 01 §2).
//
// A type describes its layout once, in a method Serialize(*Coder); the same method
// encodes and decodes, so that the two cannot differ.
//
// Invariants:
//   - Decoding reads from a byte slice and never allocates more than a small
//     multiple of what remains of the input, whatever length a peer declares
//     (spec 01 §2.10).
//   - The first error is kept; a Coder that has failed reads and writes nothing
//     more. Errors wrap a sentinel of errors.go with the offset in bytes.
//   - Decoded values share no memory with the input.
//   - Encoding a decoded value gives the canonical form, which differs from the input
//     only in the cases of spec 01 §2.9.
package codec
