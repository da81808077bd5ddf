package hostos

import (
	"net"

	"golang.org/x/sys/unix"
)

// IsRetransmitting reports whether the kernel has repeated data of a TCP connection several times in vain.
func IsRetransmitting(conn net.Conn) (isRetransmitting bool) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return false
	}
	socket, err := tcp.SyscallConn()
	if err != nil {
		return false
	}
	_ = socket.Control(func(fd uintptr) { // a closed socket repeats nothing
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		isRetransmitting = err == nil && info.Retransmits > 1
	})
	return isRetransmitting
}
