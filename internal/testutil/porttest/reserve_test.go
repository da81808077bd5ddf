package porttest_test

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// Among so many ports that are merely free, dozens would be given out again.
func TestReserve_OnlyForItsServer(t *testing.T) {
	reserved := make(map[string]bool)
	for range 200 {
		reserved[porttest.Reserve(t)] = true
	}
	listen := func(address string) string {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
		require.NoError(t, err)
		require.NoError(t, l.Close())
		return l.Addr().String()
	}
	for address := range reserved {
		listen(address)
		listen(address) // a restart
	}
	for range 2000 {
		require.False(t, reserved[listen("127.0.0.1:0")])
	}
}
