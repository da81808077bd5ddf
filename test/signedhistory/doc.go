// Package signedhistory computes the past of a fastnet in seconds instead of hours. All its signatures and proofs are
// valid, so that a new node can sync it. Each layer has a block with a transaction; there are no certificates.
package signedhistory
