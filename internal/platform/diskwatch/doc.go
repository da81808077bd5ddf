// Package diskwatch lets a process outlive disks whose system calls never return and cannot be cancelled, such as a
// stopped FUSE daemon or an NFS server that is gone (docs/design/storage.md).
//
// Code that uses a disk marks each system call with Call. Run runs such code in a goroutine of its own, and stops
// waiting for it when a call takes too long. The time that the code computes or waits for others does not count.
// A Read may take longer, because one bad sector is no hung disk.
//
// Invariants:
//   - Run starts no work on a directory while a call on it, or on a directory above it, hangs. So threads do not pile
//     up, however often the work is retried.
//   - A directory is used again as soon as its calls have returned, or another file system is mounted there.
//   - Work that was abandoned has a cancelled context, and ends by itself when its call returns.
//
// The calls are recorded for the whole process, since a thread that hangs outlives the service that started it.
package diskwatch
