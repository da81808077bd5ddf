//go:build !linux

package connlimit

import "syscall"

func deferAccept(_, _ string, _ syscall.RawConn) error { return nil }

// MaxFiles returns the maximum number of file descriptors of the process: the lowest default of macOS.
func MaxFiles() int { return 10240 }
