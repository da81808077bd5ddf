package store

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/dialer"
)

// sockets has the network connections of a pool, so that it can leave a frozen server. The kernel of such a server
// still acknowledges all bytes, so no timeout of TCP ends its connections.
type sockets struct{ current atomic.Pointer[generation] }

// generation has the sockets that were opened between two calls of Disconnect.
type generation struct {
	ctx context.Context //nolint:containedctx // it ends the sockets
	end context.CancelFunc
}

func newSockets() *sockets {
	s := new(sockets)
	s.next()
	return s
}

func (s *sockets) next() (previous *generation) {
	g := new(generation)
	g.ctx, g.end = context.WithCancel(context.Background())
	return s.current.Swap(g)
}

// Disconnect closes all connections at once, which fails their statements. Later statements connect again.
func (db *DB) Disconnect() {
	db.connector.sockets.next().end()
	db.Reset()
}

// dial also opens the sockets with which pgx cancels statements. Each would occupy a place in the pool for 15 s.
func (g *generation) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	conn, err := dialer.New().DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &socket{conn, context.AfterFunc(g.ctx, func() { _ = conn.Close() })}, nil
}

type socket struct {
	net.Conn
	forget func() bool
}

// Close implements net.Conn.
func (s *socket) Close() error {
	s.forget()
	return s.Conn.Close()
}

// lastHosts has the host that has accepted the last connection, by the first host of the URL. It is for the whole
// process, because services open new pools after a failover.
var lastHosts sync.Map

type host struct {
	name string
	port uint16
}

// preferLastHost moves that host to the front. Otherwise each connection would first wait for a frozen former primary.
func preferLastHost(cfg *pgconn.Config) {
	first := host{cfg.Host, cfg.Port}
	last, _ := lastHosts.Load(first)
	hosts := attemptsOf(cfg)
	i := slices.IndexFunc(hosts, func(h *pgconn.FallbackConfig) bool { return last == host{h.Host, h.Port} })
	if i > 0 {
		cfg.Host = hosts[i].Host
		cfg.Port = hosts[i].Port
		cfg.TLSConfig = hosts[i].TLSConfig
		cfg.Fallbacks = slices.Concat(hosts[i+1:], hosts[:i])
	}
	// A connection knows only its IP address, so we record the lookups to learn which host has accepted it.
	lookup := cfg.LookupFunc
	names := make(map[string]string)
	cfg.LookupFunc = func(ctx context.Context, name string) ([]string, error) {
		addresses, err := lookup(ctx, name)
		for _, address := range addresses {
			names[address] = name
		}
		return addresses, err
	}
	cfg.AfterConnect = func(_ context.Context, conn *pgconn.PgConn) error {
		if to, ok := conn.Conn().RemoteAddr().(*net.TCPAddr); ok {
			lastHosts.Store(first, host{names[to.IP.String()], uint16(to.Port)})
		}
		return nil
	}
}
