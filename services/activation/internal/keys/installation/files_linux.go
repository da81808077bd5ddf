package installation

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

const workingDir = unix.AT_FDCWD

// placeOf is what a copy of a file or directory does not have in common with it. An empty
// path is the open file itself. The time of the last change is no part of it: containers
// change the owner at each start.
func placeOf(fd int, path string) (string, error) {
	var s unix.Statx_t
	if err := unix.Statx(fd, path, unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &s); err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	place := fmt.Sprintf("inode %d", s.Ino)
	if s.Mask&unix.STATX_BTIME != 0 {
		place += born + time.Unix(s.Btime.Sec, int64(s.Btime.Nsec)).UTC().Format(time.RFC3339Nano)
	}
	return place, nil
}

func mayWrite(dir string) bool { return unix.Access(dir, unix.W_OK) == nil }

func (c *claim) moveTo(at int64) {
	c.lock(unix.F_OFD_SETLK, unix.F_UNLCK, 0, 0)
	c.lock(unix.F_OFD_SETLK, unix.F_RDLCK, at, 1)
}

func (c *claim) othersBeside(at int64) bool {
	return c.lock(unix.F_OFD_GETLK, unix.F_WRLCK, 0, at) || c.lock(unix.F_OFD_GETLK, unix.F_WRLCK, at+1, 0)
}

// lock reports whether F_OFD_GETLK found a lock. Where a file system has none, the marker file
// alone tells of others, a little later.
func (c *claim) lock(command int, kind int16, from, length int64) bool {
	l := unix.Flock_t{Type: kind, Start: from, Len: length}
	err := unix.FcntlFlock(c.dir.Fd(), command, &l)
	return err == nil && command == unix.F_OFD_GETLK && l.Type != unix.F_UNLCK
}
