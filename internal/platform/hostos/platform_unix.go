//go:build unix

package hostos

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// Signals that pause and resume work.
const (
	Pause  = syscall.SIGUSR1
	Resume = syscall.SIGUSR2
)

// Lock locks a file until Release or the end of the process. It fails with ErrLocked rather than wait.
func Lock(f *os.File) error { return flock(f, syscall.LOCK_EX) }

// LockShared is Lock for one of several holders, which only exclude Lock.
func LockShared(f *os.File) error { return flock(f, syscall.LOCK_SH) }

// Release ends the lock of a file, if it has one, and closes the file. Closing alone leaves the lock with any child
// that this process is just starting, because a child has copies of all open files until its exec.
func Release(f *os.File) error {
	_ = flock(f, syscall.LOCK_UN) // if this fails, the lock ends with the last copy
	return f.Close()
}

func flock(f *os.File, how int) error {
	err := syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}

// OpenLock opens the file whose Lock stands for a directory.
func OpenLock(dir *os.Root) (*os.File, error) { return dir.Open(".") }

// SyncDir makes the names in a directory durable.
func SyncDir(dir *os.Root) error {
	d, err := dir.Open(".")
	if err != nil {
		return err
	}
	if err = d.Sync(); errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		err = nil // some network file systems cannot sync a directory
	}
	return errors.Join(err, d.Close())
}

// InodeOf returns false for files that are not of the operating system.
func InodeOf(info fs.FileInfo) (Inode, bool) {
	s, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return Inode{}, false
	}
	//nolint:unconvert // types depend on the system
	return Inode{UID: s.Uid, GID: s.Gid, Links: uint64(s.Nlink), Device: uint64(s.Dev), Number: s.Ino}, true
}

// Shared reports whether a mode gives other users access.
func Shared(mode fs.FileMode) bool { return mode&0o077 != 0 }

// Space returns the bytes that the process can still use on the file system of a directory, and its size.
// As in df's percentage, the size excludes the free blocks that are reserved for others.
func Space(dir string) (free, size uint64, err error) {
	var s syscall.Statfs_t
	err = syscall.Statfs(dir, &s)
	return s.Bavail * blockSize(&s), (s.Blocks - s.Bfree + s.Bavail) * blockSize(&s), err
}

// Writable returns an error if the process cannot create files in a directory. It writes nothing.
func Writable(dir string) error {
	const write = 2 // W_OK
	if err := syscall.Access(dir, write); err != nil {
		return &fs.PathError{Op: "write to", Path: dir, Err: err}
	}
	return nil
}

// Full reports whether an error means a full disk or quota.
func Full(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// Kill sends a signal. Signal 0 only fails with syscall.ESRCH if there is no such process.
func Kill(pid int, signal syscall.Signal) error { return syscall.Kill(pid, signal) }
