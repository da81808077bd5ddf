package console

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"strconv"

	"github.com/prometheus/procfs"
)

// localClient is the other end of a connection. It is the zero value if that is unknown.
type localClient struct {
	// user is the number of the socket's owner.
	user string
	// servesNobody is set if the process is known, and serves no TCP port. Unless the node runs as root, Linux shows
	// it only the processes of its own user, who can read the token anyway.
	servesNobody bool
}

func findClient(conn net.Conn) localClient {
	sockets, err := tcpSockets()
	if err != nil {
		return localClient{}
	}
	socket, user, ok := otherEnd(sockets, conn)
	if !ok {
		return localClient{}
	}
	files, ok := filesOfHolder(socket)
	serving := servingSockets(sockets)
	return localClient{
		user:         strconv.FormatUint(user, 10),
		servesNobody: ok && !slices.ContainsFunc(files, func(file string) bool { return serving[file] }),
	}
}

// tcpSockets returns the sockets of all processes in our network namespace.
//
//nolint:staticcheck // procfs prefers netlink, which would need another module for one lookup in each connection
func tcpSockets() (procfs.NetTCP, error) {
	self, err := procfs.NewFS("/proc/self")
	if err != nil {
		return nil, err
	}
	v4, err := self.NetTCP()
	if err != nil {
		return nil, err
	}
	v6, err := self.NetTCP6()
	if errors.Is(err, fs.ErrNotExist) { // IPv6 is switched off
		return v4, nil
	}
	return append(v4, v6...), err
}

// socketName returns the name of a socket among the open files of a process.
func socketName(inode uint64) string { return fmt.Sprintf("socket:[%d]", inode) }

// otherEnd returns the name and the owner of the socket to which conn is connected.
func otherEnd(sockets procfs.NetTCP, conn net.Conn) (name string, user uint64, ok bool) {
	address := func(ip net.IP, port uint64) string {
		return net.JoinHostPort(ip.String(), strconv.FormatUint(port, 10))
	}
	ours := conn.LocalAddr().String()
	theirs := conn.RemoteAddr().String()
	for _, s := range sockets {
		if address(s.LocalAddr, s.LocalPort) == theirs && address(s.RemAddr, s.RemPort) == ours {
			return socketName(s.Inode), s.UID, true
		}
	}
	return "", 0, false
}

// servingSockets returns the names of the listeners, and of the connections that they have accepted. The child of a
// proxy that forks has only such a connection.
func servingSockets(sockets procfs.NetTCP) map[string]bool {
	const stateListen = 10
	served := make(map[uint64]bool)
	for _, s := range sockets {
		if s.St == stateListen {
			served[s.LocalPort] = true
		}
	}
	names := make(map[string]bool)
	for _, s := range sockets {
		if served[s.LocalPort] {
			names[socketName(s.Inode)] = true
		}
	}
	return names
}

// filesOfHolder returns the open files of a process that has a socket.
func filesOfHolder(socket string) (files []string, ok bool) {
	processes, err := procfs.AllProcs()
	if err != nil {
		return nil, false
	}
	for _, process := range slices.Backward(processes) { // clients are mostly young
		files, _ := process.FileDescriptorTargets() // it fails for the processes of other users
		if slices.Contains(files, socket) {
			return files, true
		}
	}
	return nil, false
}
