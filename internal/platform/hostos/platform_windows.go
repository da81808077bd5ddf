package hostos

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/windows"
)

// Signals that pause and resume work. Windows never delivers them.
const (
	Pause  = syscall.Signal(30)
	Resume = syscall.Signal(31)
)

// Lock locks a file until Release or the end of the process. It fails with ErrLocked rather than wait.
func Lock(f *os.File) error { return lock(f, windows.LOCKFILE_EXCLUSIVE_LOCK) }

// LockShared is Lock for one of several holders, which only exclude Lock.
func LockShared(f *os.File) error { return lock(f, 0) }

// Release closes a file, which ends its lock: children do not inherit it.
func Release(f *os.File) error { return f.Close() }

// lock locks a byte beyond the end of any file, since Windows refuses to read locked bytes.
func lock(f *os.File, flags uint32) error {
	err := windows.LockFileEx(windows.Handle(f.Fd()), flags|windows.LOCKFILE_FAIL_IMMEDIATELY,
		0, 1, 0, &windows.Overlapped{OffsetHigh: 1 << 30})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}

// OpenLock opens the file whose Lock stands for a directory, which cannot be locked itself.
func OpenLock(dir *os.Root) (*os.File, error) {
	return dir.OpenFile(".lock", os.O_RDWR|os.O_CREATE, 0o600)
}

// SyncDir does nothing: directories cannot be synced, and NTFS has a journal of names.
func SyncDir(*os.Root) error { return nil }

// InodeOf returns false: there are no inodes.
func InodeOf(fs.FileInfo) (Inode, bool) { return Inode{}, false }

// Shared returns false: access is not controlled by modes, but by the lists of the directory.
func Shared(fs.FileMode) bool { return false }

// Space returns the bytes that the process can still use on the file system of a directory, and its size.
func Space(dir string) (free, size uint64, err error) {
	name, err := windows.UTF16PtrFromString(dir)
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(name, &free, &size, nil)
	}
	return free, size, err
}

// Writable cannot be decided without writing.
func Writable(string) error { return nil }

// Full reports whether an error means a full disk or quota.
func Full(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL)
}

// Kill has signal 0 only, which fails with syscall.ESRCH if there is no such process.
func Kill(pid int, signal syscall.Signal) error {
	if signal != 0 {
		return RequireLinux("sending signals")
	}
	process, err := windows.OpenProcess(windows.SYNCHRONIZE, false, uint32(pid))
	if errors.Is(err, windows.ERROR_INVALID_PARAMETER) {
		return syscall.ESRCH
	}
	if err != nil {
		return err
	}
	defer func() { _ = windows.CloseHandle(process) }()
	event, err := windows.WaitForSingleObject(process, 0)
	if event == windows.WAIT_OBJECT_0 {
		return syscall.ESRCH
	}
	return err
}
