package budget

import (
	"net"
	"net/netip"
)

// Client identifies a client by its network.
type Client netip.Prefix

// ClientAt returns the client of an address. All addresses without an IP are one client.
func ClientAt(a net.Addr) Client {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return Client{}
	}
	ip := tcp.AddrPort().Addr().Unmap().WithZone("")
	bits := 64
	if ip.Is4() {
		bits = 32
	}
	p, _ := ip.Prefix(bits)
	return Client(p)
}
