// Package postdata initializes, proves, checks and copies PoST data. The data of an identity is a directory with label
// files and a metadata file, in the format of the other PoST tools (spec 02 §3, §5, §6, §7).
//
//	Session              initializes a directory
//	Grow, SetUnits       change its size, while it can still be proved
//	Prove, Rehearse      make a proof, or only measure how fast one would be
//	Check, Repair        find and rewrite wrong labels
//	Copy                 reads the labels from another disk or machine
//	Hide, Sum            show that one copy has all labels of another, before that is deleted
//	Search               finds the data below a directory
//	Scheduler            shares the disks and cores of a process: proofs first, and other work in the time left
//
// Invariants:
//   - Any operation can be killed, also by a power cut, and resumes from the files. Metadata is replaced atomically.
//   - Whatever changes a directory locks it, and a second process gets ErrLocked. Proofs share the lock.
//   - No symbolic link is followed below a directory that the operator has configured.
//   - Only regular files named postdata_* are written or deleted, and never those of another user (ErrForeign).
//   - System calls are marked for package diskwatch. A proof that hangs in one still frees its disk and its cores when
//     its context ends.
//
// It is stricter than other tools. It repairs a file that ends inside a label (§5.4), fails instead of making an
// invalid proof if a file is missing or short (§7.4), and checks the free space before it writes.
package postdata
