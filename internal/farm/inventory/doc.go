// Package inventory decides what happens to the PoST data that workers have found on their disks
// (docs/design/storage.md). Like a controller of Kubernetes, it compares what is observed with what is requested. It
// does no I/O and reads no clock. Activation carries out the result of Farm.Decide, and the gateway shows the result
// for the same rows.
//
// PoST data consists of labels, which take days to compute. They follow from an identity and its commitment, and their
// size is counted in units.
//
//   - A dataset is all that is stored about one identity's data: its copies, its tasks, its options, the last choice.
//   - A copy is a directory with labels. It is complete if it has all its files, healthy if no sample or proof has
//     failed on it either, verified after a right sample, and preferred if it made the last proof.
//   - The used copy is the copy that the identity proves with, and its disk is the home. The current copy is the copy
//     that was used before this decision. A replica is any other copy with the same commitment, unless it is a claim:
//     a copy for which only the word of another worker speaks.
//   - A copy is dependable if it is where the node writes copies, or is adopted: the identity has proved with it, and
//     not as a substitute, or an operator has confirmed a request that named it (adopt.go).
//   - A disk is available if it was readable when it was last announced, reachable if its worker also runs now, and
//     listed once a scan has found its copies. An operator drains a disk to move all data off it.
//   - A Plan is the decision for one dataset. It starts as the last choice, and four steps fill it in.
//
// The steps are:
//
//  1. Choose the used copy (choose.go).
//  2. Choose at most one task (work.go): move (move.go), initialize, repair, or resize (resize.go). Beside it,
//     choose the trial proofs (trust.go).
//  3. Say for each copy why it is needed. A copy that is not needed is spare (spare.go).
//  4. Choose at most one unused copy to take out of reach, so that the used copy is verified without it (spare.go).
//     Copies whose checksums have differed are compared first (compare.go).
//
// Plan.Tasks then returns what the queue must submit, update or cancel. Farm.Removal says whether a drained disk can
// go.
//
// Invariants:
//   - An identity with a complete copy on an available disk of its worker has data. No other place can mark it as
//     missing, except for a rival before the first proof.
//   - No first proof makes a known larger copy with another commitment, a rival, useless (commitment.go). A claim is
//     no rival if the identity began here: the node has generated its key, and has initialized data for it.
//   - A copy that was verified or has proved goes before a copy that was not, unless it is too small or a substitute.
//   - A worker's word takes no identity from another worker, and delays no work. Only an identity that
//     did not begin here waits for a claimed rival.
//   - Labels are not computed if a replica can supply them. Lost labels are computed only on an operator's request, so
//     a move waits for its source (source.go).
//   - Every state has a next step: the node does it, or names it in Change, NeededBecause or Removal.Obstacle.
//   - No work deletes more bytes than an operator has confirmed for that copy.
//   - A copy is spare only if the used copy was verified while it was out of reach, and neither has changed since.
//   - No copy is spare or is deleted unless the used copy is dependable.
//
// A Plan embeds its choice, so p.Units, p.Disk and p.Commitment describe the used data. Other fields and words:
//   - FullUnits is the largest size that was proved or initialized since the last shrink. Growing is a larger size for
//     which labels are being added. A copy's Bytes are the size of its files, and its Extent is the end of its last
//     label.
//   - Finished means that the data was complete once. Bound is the commitment that an ATX or the initial proof has
//     fixed.
//   - A place is where a disk is mounted (WORKER:DISK). A shared or cloned disk has several. A copy's On is its disk.
//   - A location is a disk, a place and a directory. It covers another location that matches all parts that it has.
//   - A sample checks a few labels of a copy. Due is set while a sample is pending, and Wrong lists the damage found. A
//     copy is Unprovable after a failed proof, and Invalid if its metadata is unreadable or does not match its labels.
//   - Work is the task that the data needs. It writes to Target, may copy from Source, and may delete Deletable bytes.
package inventory
