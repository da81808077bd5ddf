package connlimit

import (
	"syscall"
	"time"
)

// deferAccept configures the kernel to accept connections only after clients have sent data, or
// after limit. If its queue is full, it accepts them immediately.
func deferAccept(limit time.Duration) func(network, address string, c syscall.RawConn) error {
	return func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			// Optional: without it connections are accepted earlier.
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_DEFER_ACCEPT, int(limit.Seconds()))
		})
	}
}

// files returns the maximum number of file descriptors of the process.
func files() int {
	var r syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r) != nil {
		return 1 << 10
	}
	return int(min(r.Cur, 1<<20))
}
