// Package keyfile reads and writes the key files of identities: 128 hex digits each, in
// one directory (spec 01 §19).
//
// A directory with an invalid file is rejected as a whole. Otherwise a node could start
// without some of its identities, and an operator might start them elsewhere, too.
//
// Keys that travel between processes are encrypted with a TransferSecret, the path of a file that both sides have.
// Copies for a Recipient are also encrypted with its public key.
package keyfile
