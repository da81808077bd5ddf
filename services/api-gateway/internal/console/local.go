package console

import (
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// proxyHeaders are the prefixes of headers that only proxies add.
var proxyHeaders = []string{"Forwarded", "Via", "X-Forwarded-", "X-Real-Ip"}

// admitsAsViewer reports whether a request may read without a session.
func (c *Config) admitsAsViewer(r *http.Request) bool {
	return c.Auth == AuthForwarded || c.Auth == AuthLocal && isDirect(r)
}

// isDirect reports whether a request comes from its author, and not through a reverse proxy. Its address and its host
// do not show that: a proxy on this machine connects from loopback, and by default nginx adds no header.
func isDirect(r *http.Request) bool {
	if !r.ProtoAtLeast(1, 1) || hasProxyHeader(r) {
		return false
	}
	// Each browser sends "Connection: keep-alive", and a proxy must not pass that header on (RFC 9110 §7.6.1).
	if connection := r.Header.Get("Connection"); connection != "" {
		return strings.EqualFold(connection, "keep-alive")
	}
	return isFromOwnUser(r)
}

func hasProxyHeader(r *http.Request) bool {
	for name := range r.Header {
		if slices.ContainsFunc(proxyHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return true
		}
	}
	return false
}

// isFromOwnUser admits programs such as curl, which look like a proxy, if they run as the node's user or as root. They
// could also read the token. Web servers have users of their own.
func isFromOwnUser(r *http.Request) bool {
	const root = 0
	console, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	client, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || !isTCP {
		return false
	}
	owner, known := hostos.ConnectionOwner(client, console.AddrPort())
	return known && (owner == os.Geteuid() || owner == root)
}
