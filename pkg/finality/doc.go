// Package finality finds out whether a third of the weight that recently voted is silent. A node that sees such a
// silence may be on one side of a partition, so it must report no further layer as final. No vote and no block depends
// on this package.
//
// The voters are the identities with a ballot in this epoch or the one before. A Watch compares their weight with the
// ballots that they have cast in the last layers, for periods of growing length, until one period is conclusive.
//
// The lottery gives an identity its slots in random layers, so a missing ballot may be luck. A voter is certainly
// silent if it has no ATX, or so many slots that luck cannot explain a period without a ballot. All other voters count
// together: each ballot stands for as much weight as makes the sum right on average, and only a difference beyond what
// luck can cause counts. "Cannot" means a chance below one in a billion for each period.
//
// Once a third is silent, the Watch waits. It then keeps its voters and their weights, although their ATXs expire and
// other identities join. The wait ends in one of three ways:
//   - More than two thirds of the weight vote again, and for the history of this node.
//   - The tortoise evicts the layer in which the wait began. The sides of a partition then reject each other's ballots.
//   - The caller replaces the Watch, because an operator has confirmed that the weight has left.
//
// Memory and the time for a layer are bounded by the slots of an epoch, not by the number of identities: of a larger
// network, the Watch follows a sample that is drawn by weight.
package finality
