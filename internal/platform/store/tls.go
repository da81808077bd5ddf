package store

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/loopback"
)

// ErrUnverified is among the errors of a connection to another machine that has no TLS with a trusted certificate.
var ErrUnverified = errors.New("a remote Postgres server requires TLS with a trusted certificate; " +
	"add sslrootcert=FILE to the URL for a private CA, or sslmode=disable to connect without encryption")

// verifyRemote turns pgx's default sslmode, prefer, into verify-full if a host is beyond loopback. The attempts without
// TLS remain, and end with ErrUnverified before they send anything: pgx's own errors would not say what to do.
func verifyRemote(cfg *pgconn.Config, url string) {
	attempts := slices.DeleteFunc(attemptsOf(cfg), func(a *pgconn.FallbackConfig) bool {
		network, _ := pgconn.NetworkAddress(a.Host, a.Port)
		return network == "unix"
	})
	isRemote := slices.ContainsFunc(attempts, func(a *pgconn.FallbackConfig) bool {
		return !loopback.Is(net.JoinHostPort(a.Host, "0"))
	})
	if !isRemote || hasSSLMode(url, attempts) {
		return
	}
	for _, a := range attempts {
		if a.TLSConfig != nil {
			a.TLSConfig.InsecureSkipVerify = false
			a.TLSConfig.ServerName = a.Host
		}
	}
	cfg.AfterNetConnect = func(_ context.Context, _ *pgconn.Config, conn net.Conn) (net.Conn, error) {
		if _, isTLS := conn.(*tls.Conn); isTLS || conn.RemoteAddr().Network() == "unix" {
			return conn, nil
		}
		return conn, ErrUnverified
	}
}

// hasSSLMode reports whether the user has chosen a mode. That of a service file shows only in the attempts over TCP:
// the default has one with TLS and then one without it.
func hasSSLMode(url string, attempts []*pgconn.FallbackConfig) bool {
	looksLikeDefault := len(attempts) > 1 && attempts[0].TLSConfig != nil && attempts[1].TLSConfig == nil
	return !looksLikeDefault || parameter(url, "sslmode") != "" || os.Getenv("PGSSLMODE") != ""
}

// attemptsOf returns the hosts in the order in which pgx tries them, each with and without TLS as the mode says.
func attemptsOf(cfg *pgconn.Config) []*pgconn.FallbackConfig {
	first := &pgconn.FallbackConfig{Host: cfg.Host, Port: cfg.Port, TLSConfig: cfg.TLSConfig}
	return append([]*pgconn.FallbackConfig{first}, cfg.Fallbacks...)
}
