package connlimit

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// forwardedFor is the header to which each proxy appends the address of its own client.
const forwardedFor = "X-Forwarded-For"

// Proxies are the networks of reverse proxies whose headers are trusted.
type Proxies []netip.Prefix

// ParseProxies parses networks in CIDR notation.
func ParseProxies(networks []string) (proxies Proxies, _ error) {
	for _, text := range networks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("%q, expected a network such as 10.0.0.0/8", text)
		}
		proxies = append(proxies, network)
	}
	return proxies, nil
}

// Contains reports whether an address belongs to a proxy.
func (p Proxies) Contains(ip netip.Addr) bool {
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(ip.Unmap()) })
}

func (p Proxies) containsAddr(a net.Addr) bool {
	tcp, ok := a.(*net.TCPAddr)
	return ok && p.Contains(tcp.AddrPort().Addr())
}

// client returns the sender of a request, given the values of its header X-Forwarded-For. It reads them from the end,
// and stops at the first address that is no trusted proxy, because that client may have invented all entries before it.
func (p Proxies) client(from net.Addr, header []string) net.Addr {
	hops := strings.Join(header, ",")
	for p.containsAddr(from) {
		comma := strings.LastIndexByte(hops, ',')
		hop, err := parseHop(strings.TrimSpace(hops[comma+1:]))
		if err != nil {
			break
		}
		from = &net.TCPAddr{IP: hop.AsSlice()}
		hops = hops[:max(0, comma)]
	}
	return from
}

// parseHop parses an IP address, to which some load balancers add a port.
func parseHop(text string) (netip.Addr, error) {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr(), nil
	}
	return netip.ParseAddr(text)
}
