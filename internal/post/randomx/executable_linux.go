package randomx

import (
	"os"

	"golang.org/x/sys/unix"
)

// probeExecutable returns an error if the process may not execute memory that it has written. The library cannot be
// asked: it aborts the process when it is denied that for the code of a cache.
func probeExecutable() error {
	page, err := unix.Mmap(-1, 0, os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		return os.NewSyscallError("mmap", err)
	}
	defer func() { _ = unix.Munmap(page) }() // it fails only for an invalid address
	return os.NewSyscallError("mprotect", unix.Mprotect(page, unix.PROT_READ|unix.PROT_EXEC))
}
