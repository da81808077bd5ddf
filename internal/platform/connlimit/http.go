package connlimit

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
)

type connKey struct{}

// HTTP configures the HTTP server of the listener: it sets ConnContext and ConnState, and wraps
// the handler. Call it once, before Serve.
func (l *Listener) HTTP(server *http.Server) *http.Server {
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, c)
	}
	server.ConnState = func(raw net.Conn, state http.ConnState) {
		if c, ok := raw.(*conn); ok && state == http.StateIdle {
			c.addHeldBytes(-int(c.held.Load()))
		}
	}
	next := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, ok := r.Context().Value(connKey{}).(*conn)
		if !ok { // a server on another listener
			next.ServeHTTP(w, r)
			return
		}
		b := &body{ReadCloser: r.Body, conn: c}
		if r.ContentLength == 0 {
			b.complete()
		}
		defer b.end()
		r.Body = b
		next.ServeHTTP(w, r)
	})
	return server
}

// Client returns the address from which a request came, also through trusted proxies.
func Client(r *http.Request) net.Addr {
	if c, ok := r.Context().Value(connKey{}).(*conn); ok {
		return c.l.proxies.client(c.remote, r.Header.Values(forwardedFor))
	}
	from, _ := netip.ParseAddrPort(r.RemoteAddr) // all clients without an IP address count as one
	return net.TCPAddrFromAddrPort(from)
}

// body records when a request is complete.
type body struct {
	io.ReadCloser
	conn *conn
	all  bool
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		b.complete()
	}
	return n, err
}

func (b *body) complete() {
	if !b.all {
		b.all = true
		b.conn.complete()
		b.conn.addHeldBytes(-int(b.conn.held.Load()))
	}
}

func (b *body) end() {
	if b.all {
		b.conn.end()
	}
}
