package dialer

import (
	"context"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

func control(_ context.Context, network, _ string, conn syscall.RawConn) (err error) {
	if !strings.HasPrefix(network, "tcp") {
		return nil
	}
	failed := conn.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(timeout.Milliseconds()))
	})
	if failed != nil {
		return failed
	}
	return err
}
