package importer

import (
	"os"

	"golang.org/x/sys/unix"
)

// lockedBy names the process that holds a lock on a file; empty if there is none. SQLite
// locks the -shm file while a database is open.
func lockedBy(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	// File systems that do not support locks return an error.
	if unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK {
		return process(int(lock.Pid)), nil
	}
	return "", nil
}
