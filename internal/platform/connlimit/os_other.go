//go:build !linux

package connlimit

import "syscall"

func deferAccept(_, _ string, _ syscall.RawConn) error { return nil }

// MaxFiles returns the maximum number of file descriptors of the process: a safe assumption.
func MaxFiles() int { return 1 << 13 }
