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

// directKey is the key of a function in a connection's context, which reports whether the connection is direct.
type directKey struct{}

// inspectClients makes isDirect work for the requests of a server. An inspection reads much of /proc, so each
// connection has at most one, and they take turns.
func inspectClients(server *http.Server) {
	var turn sync.Mutex
	inner := server.ConnContext
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(inner(ctx, conn), directKey{}, sync.OnceValue(func() bool {
			turn.Lock()
			defer turn.Unlock()
			return comesFromPureClient(conn)
		}))
	}
}

// isDirect reports whether a request comes from its author, and not through a proxy. Nothing in a request can show
// that, so the kernel is asked. Headers only count against it: they reveal tunnels that accept no connections.
func isDirect(r *http.Request) bool {
	isDirectConnection, ok := r.Context().Value(directKey{}).(func() bool)
	return ok && !hasProxyHeader(r) && isDirectConnection()
}

func hasProxyHeader(r *http.Request) bool {
	for name := range r.Header {
		if slices.ContainsFunc(proxyHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return true
		}
	}
	return false
}
