// Package emptying measures how long real workers need to empty a storage server, and compares that with parallel
// rsync and with the dry run. It needs root, and a network namespace and a mount namespace of its own.
//
// Four disks move to four others over a throttled link. Together, the four disks are as much faster than that link as
// 12 or 60 hard disks are faster than 10 Gbit/s. So a second here stands for about half an hour of a real server, but
// the delays between the steps of a move are not scaled. A cycle gap opens during each drain.
package emptying
