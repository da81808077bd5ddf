// Package postdata stores PoST data in a directory of label files and a metadata file,
// compatible with the other PoST tools (spec 02 §3, §5, §6, §7).
//
// A label has 16 bytes, and is computed from the identity's commitment and its index in the whole data. Its position
// counts labels from the start of its file, and an offset counts bytes. The layout says which labels file k has. The
// VRF nonce is the index of a label below a difficulty. A Dir names a directory, and a folder is an open Dir.
//
// A Session initializes a directory and can resume after it was stopped at any point:
// complete labels are kept, an incomplete label at the end of a file is
// computed again, and the metadata is replaced atomically. Labels are synced every 4 MiB; what
// a power cut has spoiled at the end of a file is computed again, too.
//
// Prove reads all disks of a directory at once, large data without the kernel's cache. The proofs
// of a process share disks and cores through a Scheduler, which measures both and chooses the number of nonces. A proof
// opens its directory and allocates buffers only while it has a disk. Rehearse measures the same speeds before a gap.
//
// A proof has passes. Each pass solves a proof of work (k2pow) for each group of 16 nonces, and then scans all labels.
// For the Scheduler a proof is a job, with a part on each disk. A job claims a disk or the cores, and gets turns.
// All other work on a disk is a Chore, which gets the time that the proofs leave.
//
// Grow adds labels behind those that the metadata describes, while they are proved; SetUnits then changes the size in
// one step. Copy brings data to another disk, file by file, from a Supplier on any machine.
//
// Hide renames the label files of a copy, so that Sum can show that another copy has the same labels without them.
// Hidden files get their names back at Close, or from PutBack after a crash.
//
// System calls are marked for package diskwatch. When its context ends, a proof releases what it has of the Scheduler,
// even if it hangs in one of them.
//
// What changes a directory locks it (flock on the directory): a second process gets ErrLocked. Proofs
// that are reading share that lock, and so do runs on parts of the files. Such a run locks the file that it fills,
// and postdata_metadata.lock while it merges its nonce into the metadata.
//
// Below a directory that the operator configured, no symbolic link is followed
// (os.Root), even if files are replaced at the same time. Files must be regular; otherwise the error is ErrRefused.
// Files that belong neither to the process's user nor to the directory's are only read (ErrForeign).
// Only files named postdata_* are written or deleted. A node's data
// is below its Roots, where Search finds it, and is changed only in directories of its user.
//
// Differences from older tools, for safety: a file that ends inside a label is repaired
// (§5.4 quirk a), a missing or short file aborts proving instead of giving an invalid
// proof (§7.4), and free disk space is checked before a run.
//
// Other terms:
//   - The work of a proof is what it has found so far: k2pow solutions, scanned bytes, and hits (good labels). It is
//     saved in a file. The tally counts hits by nonce until one nonce has K2. The gap is the time for proving.
//   - A labeler computes labels on one core, and is the reference. An engine computes them in bulk, often on a GPU.
//   - Surplus labels lie beyond the layout. The resize metadata describes the larger size while the size changes.
//   - A blank label repeats one byte. A torn file has an end that a power cut has spoiled. A survey counts the right,
//     wrong, blank and unreadable labels of a sample.
//   - A slow range is a part of a file whose reading has stalled the disk. Reads of it fail at once with EIO.
//   - A meter is an amount and the seconds that it took, which give a rate.
package postdata
