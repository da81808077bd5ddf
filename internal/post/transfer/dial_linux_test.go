package transfer

import (
	"context"
	"crypto/tls"
	"math"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// silentListener returns the address of a process that accepts nothing, behind a network that loses large packets.
func silentListener(t *testing.T, largestPacket uint32) string {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // such a socket takes no filter
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, listener.Close()) })
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_LEN},
		{Code: unix.BPF_JMP | unix.BPF_JGT, K: largestPacket, Jt: 1},
		{Code: unix.BPF_RET, K: math.MaxUint32}, // pass
		{Code: unix.BPF_RET},                    // drop
	}
	socket, err := listener.(*net.TCPListener).SyscallConn()
	require.NoError(t, err)
	require.NoError(t, socket.Control(func(fd uintptr) {
		program := &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
		require.NoError(t, unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, program))
	}))
	return listener.Addr().String()
}

func TestDial_TellsLostPacketsFromAFrozenProcess(t *testing.T) {
	needs.Root(t)
	for class, largestPacket := range map[errclass.Class]uint32{errclass.PacketsLost: 100, errclass.Timeout: 1 << 16} {
		t.Run(string(class), func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			_, err := dialTLS(ctx, silentListener(t, largestPacket), &tls.Config{ServerName: "worker"})
			require.Equal(t, class, errclass.Of(err), err)
		})
	}
}
