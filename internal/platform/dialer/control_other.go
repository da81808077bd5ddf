//go:build !linux

package dialer

import (
	"context"
	"syscall"
)

// control leaves busy connections to the system's own limit.
func control(context.Context, string, string, syscall.RawConn) error { return nil }
