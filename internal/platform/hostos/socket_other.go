//go:build !linux

package hostos

import "net"

// IsRetransmitting is known only on Linux.
func IsRetransmitting(net.Conn) bool { return false }
