//go:build !linux

package hostos

import "net"

// HasLostPackets is known only on Linux.
func HasLostPackets(net.Conn) bool { return false }
