package postdata

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropCache removes a part of a file from the kernel's cache. Labels are read once in a
// proof, and would replace what other programs, such as databases, need again.
func dropCache(f *os.File, off, size int64) {
	_ = unix.Fadvise(int(f.Fd()), off, size, unix.FADV_DONTNEED) // is only advice
}

// setDirect switches O_DIRECT on or off, if the filesystem has it.
func setDirect(f *os.File, on bool) {
	flags := 0
	if on {
		flags = unix.O_DIRECT
	}
	_, _ = unix.FcntlInt(f.Fd(), unix.F_SETFL, flags)
}
