package console

import (
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// proxyHeaders are the prefixes of headers that only proxies add.
var proxyHeaders = []string{"Forwarded", "Via", "X-Forwarded-", "X-Real-Ip"}

// admitsAsViewer reports whether a request may read without a session.
func (c *Config) admitsAsViewer(r *http.Request) bool {
	return c.Auth == AuthForwarded || c.Auth == AuthLocal && isDirect(r)
}

// clientOf returns the user of this machine who has sent a request, if the console is only for such users.
func (c *Config) clientOf(r *http.Request) string {
	if c.Auth != AuthLocal {
		return ""
	}
	return inspect(r).user
}

// inspectionKey is the key of a function in a connection's context, which inspects the other end of the connection.
type inspectionKey struct{}

// inspectClients makes inspect work for the requests of a server. An inspection reads much of /proc, so each
// connection has at most one, and they take turns.
func inspectClients(server *http.Server) {
	var turn sync.Mutex
	inner := server.ConnContext
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(inner(ctx, conn), inspectionKey{}, sync.OnceValue(func() localClient {
			turn.Lock()
			defer turn.Unlock()
			return findClient(conn)
		}))
	}
}

func inspect(r *http.Request) localClient {
	if inspection, ok := r.Context().Value(inspectionKey{}).(func() localClient); ok {
		return inspection()
	}
	return localClient{}
}

// isDirect reports whether a request comes from its author, and not through a proxy. Nothing in a request can show
// that, so the kernel is asked. Headers only count against it: they reveal tunnels that accept no connections.
func isDirect(r *http.Request) bool { return !hasProxyHeader(r) && inspect(r).servesNobody }

func hasProxyHeader(r *http.Request) bool {
	for name := range r.Header {
		if slices.ContainsFunc(proxyHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return true
		}
	}
	return false
}
