package hostos

import (
	"net"

	"golang.org/x/sys/unix"
)

// HasLostPackets reports whether the kernel had to repeat packets of a TCP connection, or has seen gaps.
func HasLostPackets(conn net.Conn) (hasLostPackets bool) {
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
		hasLostPackets = err == nil && (info.Total_retrans > 0 || info.Rcv_ooopack > 0)
	})
	return hasLostPackets
}
