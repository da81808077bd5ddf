package budget

import (
	"net"
	"net/netip"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
)

// Client identifies a client by its network.
type Client netip.Prefix

// ClientAt returns the client of an address. All addresses without an IP are one client.
func ClientAt(a net.Addr) Client { return Client(connlimit.AddressOf(a)) }
