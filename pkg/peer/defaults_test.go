package peer

import (
	"net/netip"
	"time"
)

// The vectors were recorded with the defaults of go-spacemesh.
const DefaultInboundFraction, DefaultOutboundFraction = 0.8, 1.1

// DefaultTimeParams returns the defaults of go-spacemesh.
func DefaultTimeParams() TimeParams {
	return TimeParams{30 * time.Minute, 5 * time.Second, 5 * time.Second, 10 * time.Second, 10, 3}
}

// DefaultBlocklist returns the networks that are not public.
func DefaultBlocklist() (out []netip.Prefix) {
	for _, network := range []string{
		"127.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "169.254.0.0/16",
		"::1/128", "fc00::/7", "fe80::/10",
	} {
		out = append(out, netip.MustParsePrefix(network))
	}
	return out
}
