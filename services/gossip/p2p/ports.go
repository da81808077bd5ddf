package p2p

import (
	"errors"
	"fmt"
	"io"
	"syscall"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// checkPortsFree refuses an address at which another process listens. libp2p would share a TCP port with it through
// SO_REUSEPORT, so that each gets some of the other's peers. It would also skip a UDP port if another address works.
func checkPortsFree(addresses []multiaddr.Multiaddr) error {
	for _, address := range addresses {
		socket, err := bindExclusively(address)
		if errors.Is(err, syscall.EADDRINUSE) {
			return fmt.Errorf("p2p.listen: %s: %w; give each node on a machine its own port, as in "+
				"--listen /ip4/0.0.0.0/tcp/7514", address, err)
		}
		if err == nil { // libp2p deals with other errors, such as a machine without IPv6
			_ = socket.Close()
		}
	}
	return nil
}

func bindExclusively(address multiaddr.Multiaddr) (io.Closer, error) {
	const hostAndPort = 2
	socket := address[:min(len(address), hostAndPort)]
	if _, err := socket.ValueForProtocol(multiaddr.P_UDP); err == nil {
		return manet.ListenPacket(socket)
	}
	return manet.Listen(socket)
}
