// Package post implements Proof of Space-Time: labels, the layout of data, proving and
// verification (spec 02 §2–§9).
//
// The package has no I/O. PowHasher provides RandomX; files, threads and libraries are
// below internal/post: postdata (directories), cpu and opencl (Engines) and
// randomx (the proof of work).
//
// The formats of the metadata, of proofs and of the names of label files come from the package shared of
// github.com/spacemeshos/post. The kernels are our own, because that module computes no label and no proof in Go: it
// calls libpost, a library in Rust, through cgo. With it, building a node would need a prebuilt binary or a second
// toolchain. Our kernels are also faster (docs/benchmarks.md), and they work on bytes in memory, so the node decides
// how disks are read, shared and retried. That module's own tests check them, through cmd/libpost.
//
// Invariants:
//   - A label depends on (commitment, index, N) only. Every kernel gives the same bytes
//     as the plain one in scrypt.go, and every kernel that scans the same hits as scan_plain.go.
//   - Verification accepts exactly what spec 02 §9.2 accepts. What §9.4 lists as
//     unchecked (duplicates, indices past the data, padding bits, a pow above 56
//     bits) stays unchecked.
//   - Verifier is safe for concurrent use. Its memory is bounded by its number of
//     workers; other callers wait. Labeler, Scanner and Tally must be used by one
//     goroutine at a time.
//
// Terms:
//   - A label is an scrypt hash, of which 16 bytes are stored. The commitment binds it to an identity and an ATX.
//   - A kernel is an implementation for one kind of processor. Its lanes are the labels that it computes at once.
//   - A hit, or good label, is below the difficulty when it is encrypted for a nonce. A nonce has about K1 hits, a
//     proof is the indices of K2 hits, and a verifier may check only K3 of them.
//   - Nonces come in groups of 16, and each group needs a proof of work (pow, or k2pow).
//   - The VRF nonce is unrelated to these nonces: it is the index of a very small label.
package post
