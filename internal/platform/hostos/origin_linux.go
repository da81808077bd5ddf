package hostos

import (
	"io/fs"
	"math/bits"
	"syscall"
)

// Origin returns a number that is the same on all paths to a file, and differs for a copy of it: no program can set the
// time at which an inode has changed.
func Origin(info fs.FileInfo) uint64 {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		inode := uint64(uint32(s.Ino)) // an overlay puts the number of its layer into the high bits
		return uint64(s.Ctim.Nano()) ^ bits.Reverse64(inode)
	}
	return 0
}
