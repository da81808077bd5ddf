//go:build !linux

package connlimit

import (
	"syscall"
	"time"
)

func deferAccept(time.Duration) func(network, address string, c syscall.RawConn) error { return nil }

// files returns the maximum number of file descriptors of the process: a safe assumption.
func files() int { return 1 << 13 }
