package testnet

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/platform/process"
)

func TestStatus_DropsConnectionToAnotherServer(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	other := grpc.NewServer()
	defer other.Stop()
	go func() { _ = other.Serve(l) }()
	m := &Member{Node: Node{Public: l.Addr().String()}, Process: new(process.Process), cancel: func() {}}
	first, err := m.Dial()
	require.NoError(t, err)
	require.Equal(t, "starting", m.Status(t.Context()).State)
	second, err := m.Dial()
	require.NoError(t, err)
	defer second.Close()
	require.NotSame(t, first, second)
}
