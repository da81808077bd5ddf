// Package peer implements the rules between two nodes that need no connection: framing
// of requests, gossip message ids, the handshake's prologue and cookie, the files of
// the host, the values that identify announces, which peers to dial, the time check,
// and the ranking of peers (spec 08). Rules is what a node announces about the versions
// of the rules (spec 10 §1). Sub-packages: fetch (requests for objects),
// catchup (sync state, fork finder) and bootstrap (fallback documents).
//
// Invariants:
//   - The package has no I/O and reads no clock: readers, writers and the time are
//     arguments.
//   - Lengths that a peer declares are checked before memory is allocated.
//   - Protocol errors of a peer are in errors.go, which describes whether the caller
//     closes the stream or the connection.
package peer
