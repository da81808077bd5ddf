// Package emptying measures how long real workers need to empty a storage server, and compares that with parallel
// rsync and with the dry run. It needs root, and a network namespace and a mount namespace of its own.
//
// Four disks move to four others over a throttled link. Together, the four disks are as much faster than that link as
// the hard disks of a real server are faster than 10 Gbit/s; the flag -disks has their number. The delays between the
// steps of a move, and the size of the parts in which files are copied, are not scaled. A cycle gap opens meanwhile.
package emptying
