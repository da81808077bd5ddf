// Package merkletest follows the definition of merkle trees in spec 01 §22 step by step. Tests compare the node's
// trees with it: wire.TreeRoot for the IDs of ATXs, and poet.MembershipTree for the members of a round.
//
// Leaves are not hashed; odd levels are padded with 32 zero bytes. A zero-length leaf
// at an even position is dropped, and the next leaf gets its position.
//
// Verification is weaker than usual, as in the network: extra high bits of a position
// are ignored, and so are leaves that are not reached before the last node.
package merkletest
