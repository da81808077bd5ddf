package store

import (
	"context"
	"net"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// shouldPing reports whether a pool checks a connection with a round trip before it is used. In an idle node nearly
// every statement follows a pause, so that pings would double their number.
func shouldPing(_ context.Context, p pgxpool.ShouldPingParams) bool {
	return p.IdleDuration > time.Second && !knownOpen(p.Conn.PgConn().Conn())
}

// knownOpen reports whether the kernel knows that the other end is open. That requires a Unix socket, where an empty
// write sends nothing, but fails after the other end was closed.
func knownOpen(c net.Conn) bool {
	if c.RemoteAddr().Network() != "unix" {
		return false
	}
	_, err := c.Write(nil)
	return err == nil
}
