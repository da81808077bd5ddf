package connlimit

import "syscall"

// deferSeconds must end before a client's first keepalive probe. Linux replies to a probe for a deferred connection
// with a new timestamp, and then drops the segments that echo it (TcpExtTSEcrRejected) until the deferral ends.
const deferSeconds = 1

// deferAccept configures the kernel to accept connections only after clients have sent data, or
// after deferSeconds. If its queue is full, it accepts them immediately.
func deferAccept(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		// Optional: without it connections are accepted earlier.
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_DEFER_ACCEPT, deferSeconds)
	})
}

// MaxFiles returns the maximum number of file descriptors of the process.
func MaxFiles() int {
	var r syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r) != nil {
		return 1 << 10
	}
	return int(min(r.Cur, 1<<20))
}
