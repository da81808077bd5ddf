package porttest

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

// Reserve returns a TCP address on which nothing listens. Until the test ends, the kernel gives its
// port only to a listener that asks for it by number.
//
// A port that was merely free may go to any process before the server listens. This one stays in
// use by an idle connection, which does not hinder listeners with SO_REUSEADDR, as those of Go are.
func Reserve(t testing.TB) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	dialled, err := new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = dialled.Close() })
	accepted, err := l.Accept()
	require.NoError(t, err)
	t.Cleanup(func() { _ = accepted.Close() })
	return l.Addr().String()
}
