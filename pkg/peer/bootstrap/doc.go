// Package bootstrap reads and writes bootstrap documents, which provide an epoch's beacon and
// active set over HTTP (spec 08 §12).
//
// A URL may name the key that signs its documents, in a way that go-spacemesh ignores (docs/design/consensus.md).
// Checks run in the same order as in go-spacemesh, so that documents are rejected with the same errors.
//
// A server with a key also signs a TrustedLayer for nodes that join, and derives its beacons from that key.
package bootstrap
