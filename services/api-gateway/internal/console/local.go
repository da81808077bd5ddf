package console

import (
	"net/http"
	"slices"
	"strings"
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
	// Each browser sends this header, and a proxy must not pass it on (RFC 9110 §7.6.1).
	keepsAlive := strings.EqualFold(r.Header.Get("Connection"), "keep-alive")
	return keepsAlive && r.ProtoAtLeast(1, 1) && !hasProxyHeader(r)
}

func hasProxyHeader(r *http.Request) bool {
	for name := range r.Header {
		if slices.ContainsFunc(proxyHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return true
		}
	}
	return false
}
