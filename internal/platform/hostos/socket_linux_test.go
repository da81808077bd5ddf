package hostos

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAtSocket_LongPath(t *testing.T) {
	path := filepath.Join(t.TempDir(), strings.Repeat("x", 200), "socket")
	require.NoError(t, os.Mkdir(filepath.Dir(path), 0o700))
	l, err := AtSocket(path, func(at string) (net.Listener, error) { return net.Listen("unix", at) })
	require.NoError(t, err)
	defer l.Close()
	conn, err := AtSocket(path, func(at string) (net.Conn, error) { return net.Dial("unix", at) })
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}
