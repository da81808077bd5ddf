// Package postworker is the service that does identities' heavy work: it initializes and
// proves PoST data, and solves proofs of work.
//
// It has no database login, and is not trusted (ADR 0037).
// It takes tasks from activation's queue over the bus, sends heartbeats
// with its progress, and returns results. Files are in its data directory, in the layout
// that other tools of the network read:
//
//	data-dir/disk                        the disk's secret, whose hash is its name in the queue
//	data-dir/<node id, hex>/postdata_*   one identity's data (spec 02 §3)
//	data-dir/<node id, hex>              or a file with the path of that directory
//	data-dir/postdata_*                  or one identity's only, as nodes have it
//
// Invariants:
//   - All progress is in files: a run resumes where they end, whichever tool made them.
//   - Data of another identity is never changed, nor data that has more units than the
//     task.
//   - The disk's secret is read before anything is written: another disk, or none, may be
//     mounted by now.
//   - Files are used only below the directories that operators allow, and never through
//     links (package postdata).
//   - Data is deleted only by a task that names the identity.
//   - A proof is verified before it is returned.
//   - Disks are used only through package diskwatch, so one that hangs affects only its identities.
//   - Tasks that fail because a disk is full or read-only are retried.
//
// README.md has metrics, limits, and what happens when things fail.
package postworker
