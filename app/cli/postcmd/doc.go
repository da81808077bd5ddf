// Package postcmd has the commands that work on PoST data without a node: post, postcli and post-service.
//
// PoST data is a directory with label files and a metadata file. Its size is counted in units. The labels follow from
// the identity, its commitment ATX, and the network's scrypt cost. The VRF nonce is the position of a label that is
// small enough, and is kept in the metadata. A provider is a device that computes labels. A proof first solves proofs
// of work (k2pow) with RandomX, and then reads all labels; that is one pass.
//
// Labels take days to compute, so each command asks before it deletes or overwrites any.
//
// Surplus labels lie beyond the size that the metadata describes. A part is a range of label files, which one machine
// can initialize or check alone.
package postcmd
