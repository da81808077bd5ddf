// Package postworker is the service that does identities' heavy work: it initializes and
// proves PoST data, and solves proofs of work.
//
// It has no database credentials, and is not trusted (docs/design/storage.md).
// It takes tasks from activation's queue over the bus, sends heartbeats
// with its progress, and returns results. It finds data on its disks by the metadata, in any
// directory. New data has the layout that other tools of the network read:
//
//	DISK/disk                        the disk's secret, whose hash is its name in the queue
//	DISK/<node id, hex>/postdata_*   one identity's data (spec 02 §3)
//
// A lane acquires the tasks of one kind, for each physical device that is free. A job is a task in
// progress. It ends as done or failed, or with a retryError, after which the queue assigns the task again.
//
// A disk is a path from the settings, or a mount point below the disk root,
// at which anything or nothing may be mounted. Its watcher scans it, and announces the
// scan to the queue. A scan has a finding for each directory; a flaw is why its data cannot be proved. Between scans,
// probes notice that the disk has died or was replaced. A disk that cannot be written gets a surrogate secret,
// which follows from its place. A rehearsal measures the speed of a disk and of the cores.
//
// Further terms:
//   - An identity's entry is DISK/<node id>: its directory, or after an import a file with the path of its data.
//   - A directory is blank if it has no secret and may get one. Files are foreign if another user owns them.
//   - A task's source is another copy of the data, on any worker, from which labels are read instead of computed.
//   - Hidden files have other names while the used copy of their labels is verified.
//   - Data is growing while labels for a larger size are written; its metadata keeps the old size until they are done.
//   - Suspects are labels that a proof has found wrong or unreadable. The next check compares them first.
//   - K2pow is the proof of work for one group of nonces. A worker that delegates also has other workers solve it.
//   - An engine computes labels: on the cores, on a local device, or on the GPU workers that the node names.
//
// Invariants:
//   - All progress is in files: a run resumes where they end, whichever tool made them.
//   - Data of another identity is never changed, and no more labels are deleted than a task confirms.
//   - Each directory with data is announced. The queue chooses among the copies.
//   - The disk's secret is read before anything is written: another disk, or none, may be
//     mounted by now.
//   - Files are used only below the directories that operators allow, and never through
//     links (package postdata).
//   - Nothing is written to a disk without a secret of its own, nor to files of another user.
//   - Files are hidden only while their job runs. Each scan puts back what a killed worker has left.
//   - Labels are served only to a worker that has a task for them.
//   - Checks, repairs, copies and scans yield to the proofs of their disk.
//   - A job that waits for an engine, a source or a verdict has no turn on its disk.
//   - A probe reads the drive only if that has work, may have failed, or is guarded because a copy elsewhere is given
//     up for its data.
//   - A rehearsal ends when any proof arrives.
//   - Data is deleted only by a task that names the identity.
//   - A proof is verified before it is returned.
//   - Disks are used only through package diskwatch, so one that hangs affects only its identities.
//   - Tasks that fail because a disk is full or read-only are retried.
package postworker
