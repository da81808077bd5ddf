// Package sha256x computes SHA-256 for the sequential work of spec 03 §3: long chains
// in which every message is the previous digest, two such chains in parallel for
// verification, and short messages without copies.
//
// Where the processor has the SHA instructions of amd64 or arm64, the state, the message
// words and the digest stay in registers from one hash to the next, so a chain runs at the
// latency of the round instruction. Other processors use crypto/sha256, with the same
// results. The choice is made when an Engine is created.
package sha256x
