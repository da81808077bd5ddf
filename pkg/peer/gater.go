package peer

import (
	"net/netip"
	"slices"
	"strings"
)

// ConnectionLimits are the numbers of connected peers up to which connections are accepted or
// dialled.
type ConnectionLimits struct{ Accept, Dial int }

// NewConnectionLimits returns the limits as fractions of highPeers.
func NewConnectionLimits(highPeers int, inbound, outbound float64) ConnectionLimits {
	return ConnectionLimits{int(float64(highPeers) * inbound), int(float64(highPeers) * outbound)}
}

// MayAccept reports whether an inbound connection is accepted.
func (l ConnectionLimits) MayAccept(connected int) bool { return connected <= l.Accept }

// MayDial reports whether a peer may be dialled; direct peers always are.
func (l ConnectionLimits) MayDial(connected int, direct bool) bool {
	return direct || connected <= l.Dial
}

// Dialable reports whether the first ip4 or ip6 component of a multiaddress is outside of the
// blocked networks. Names are not resolved, and IPv4-mapped addresses are allowed (spec 08 §2.6).
func Dialable(address string, blocked []netip.Prefix) bool {
	parts := strings.Split(address, "/")
	for i := range len(parts) - 1 {
		if parts[i] == "ip4" || parts[i] == "ip6" {
			ip, err := netip.ParseAddr(parts[i+1])
			return err != nil || !slices.ContainsFunc(blocked, func(n netip.Prefix) bool { return n.Contains(ip) })
		}
	}
	return true
}
