package loopback

import (
	"net"
	"net/url"
	"strings"
)

// Is reports whether host[:port] is localhost or a loopback address. It resolves no name, because whoever owns a name
// can point it at this machine.
func Is(hostport string) bool {
	host := (&url.URL{Host: hostport}).Hostname()
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
