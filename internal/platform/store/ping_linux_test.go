package store

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKnownOpen_OnlyWhileTheOtherEndOfAUnixSocketIs(t *testing.T) {
	// An empty name selects a free abstract address.
	for network, address := range map[string]string{"unix": "", "tcp": "127.0.0.1:0"} {
		l, err := new(net.ListenConfig).Listen(t.Context(), network, address)
		require.NoError(t, err)
		client, err := new(net.Dialer).DialContext(t.Context(), network, l.Addr().String())
		require.NoError(t, err)
		server, err := l.Accept()
		require.NoError(t, err)
		require.Equal(t, network == "unix", knownOpen(client))
		// Unlike Close, this does not wait for a child process that has a copy of the descriptor until its exec.
		require.NoError(t, server.(interface{ CloseRead() error }).CloseRead())
		require.False(t, knownOpen(client))
		require.NoError(t, server.Close())
		require.NoError(t, client.Close())
		require.NoError(t, l.Close())
	}
}
