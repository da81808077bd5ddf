package hostos

import (
	"net"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConnectionOwner_KnowsOnlyOpenConnections(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	c, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer c.Close()
	from, to := c.LocalAddr().(*net.TCPAddr).AddrPort(), l.Addr().(*net.TCPAddr).AddrPort()
	owner, known := ConnectionOwner(from, to)
	require.True(t, known)
	require.Equal(t, os.Geteuid(), owner)

	require.NoError(t, c.(*net.TCPConn).CloseWrite())
	_, known = ConnectionOwner(from, to)
	require.False(t, known)
}
