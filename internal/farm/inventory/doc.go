// Package inventory decides what happens to the PoST data that workers have found on their disks
// (docs/design/storage.md). Like a Kubernetes controller, it compares what is observed with what is requested. It does
// no I/O and reads no clock. Activation carries out the result of Farm.Decide, and the gateway shows the same result.
//
// Farm.Decide makes a Plan for one identity, in four steps:
//
//  1. Choose the copy that the identity proves with (choose.go).
//  2. Choose at most one task: move, initialize, repair or resize (work.go). A copy on another worker may first have to
//     make a trial proof (trust.go).
//  3. Say why each other copy is still needed. A copy that is not needed is spare (spare.go).
//  4. Choose at most one unused copy to hide, so that the used copy is verified without it (spare.go).
//
// Plan.Tasks then returns what the queue must submit, update or cancel. Farm.Removal says whether a drained disk can
// be removed.
//
// Invariants:
//   - An identity with a complete copy on an available disk of its worker has data.
//   - A copy that was verified or has proved is preferred to one that was not, unless it is too small or a stand-in.
//   - No first proof makes a known larger copy with another commitment useless (commitment.go). The identity waits for
//     such a copy, unless the node has generated its key and only another worker's word says that the copy exists.
//   - Apart from that, a worker's word takes no identity from another worker, and delays no work.
//   - Labels are not computed if another copy can supply them. Lost labels are computed only on an operator's request.
//   - No task deletes more bytes than an operator has confirmed for that copy.
//   - A copy is spare only if the used copy was verified while it was hidden, and neither has changed since. The used
//     copy must also be one that is going to stay, and not a file in a recycle bin (adopt.go).
//   - Every state has a next step: the node does it, or names it in Change, NeededBecause or Removal.Obstacle.
package inventory
