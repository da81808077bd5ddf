// Package postworker is the service that does the heavy work of identities: it initializes, proves, checks and moves
// PoST data, and solves proofs of work. It has no keys and no database, and is not trusted (docs/design/storage.md).
//
// It gets its tasks from a workqueue.Queue, in the node's process or on another machine. For each kind of task, one
// loop (lane.go) waits for a notice, and then takes as many tasks as the free disks allow. The worker sends heartbeats
// while a task runs, and ends it as done, as failed, or as to be retried.
//
// Each disk has a watcher (announce.go), which finds PoST data in any directory and announces it to the queue. Between
// scans, probes notice a disk that has died or was replaced. New data has the layout that other tools read:
//
//	DISK/disk                        the disk's secret, whose hash is its name in the queue
//	DISK/<node id, hex>/postdata_*   one identity's data (spec 02 §3)
//
// Invariants:
//   - All progress is in files, so a task resumes where they end, whichever tool made them.
//   - The disk's secret is read before anything is written, because another disk may be mounted by now. Nothing is
//     written to a disk without a secret, or to the files of another user.
//   - Data is changed only by a task for its identity, and no more labels are deleted than that task confirms.
//   - Labels are served only to a worker that has a task for them.
//   - All other work on a disk yields to its proofs, and a proof is verified before it is returned.
//   - Disks are used only through package diskwatch, so one that hangs affects only its own identities.
//   - A task that fails because its disk is full, read-only or gone is retried.
package postworker
