package journal

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// placeOf returns what a copy of a file or directory does not have in common with it. The time of the last change is
// no part of it, because containers change the owner at each start.
func placeOf(f *os.File) (string, error) {
	var s unix.Statx_t
	if err := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &s); err != nil {
		return "", fmt.Errorf("%s: %w", f.Name(), err)
	}
	if s.Mask&unix.STATX_BTIME == 0 {
		s.Btime = unix.StatxTimestamp{}
	}
	return fmt.Sprintf("inode %d, created %d.%09d", s.Ino, s.Btime.Sec, s.Btime.Nsec), nil
}
