package hostos

import "syscall"

// blockSize returns the unit of the block counts. Linux's Bsize is only the preferred transfer size.
func blockSize(s *syscall.Statfs_t) uint64 { return uint64(s.Frsize) }
