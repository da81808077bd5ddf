// Package emptying measures how long real workers need to empty a storage server, and compares that with parallel
// rsync and with the dry run. It needs root, and a network namespace and a mount namespace of its own.
//
// Four disks move to four others over a throttled link. Together, the four disks are as much faster than that link as
// the hard disks of a real server are faster than 10 Gbit/s; the flag -disks has their number. The workers are built
// to copy in smaller parts. The seeks and flushes of the disks, and the delays between the steps of a move, are not
// scaled. A cycle gap opens meanwhile.
//
// A second test compares the dry runs of filling a disk and of checking its data with the real times.
package emptying
