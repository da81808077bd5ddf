//go:build !linux

package hostos

import "net"

// HasRetransmitted is known only on Linux.
func HasRetransmitted(net.Conn) bool { return false }
