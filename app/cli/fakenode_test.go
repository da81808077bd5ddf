package cli

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// fixedNode replies with the messages that a test gives it.
type fixedNode struct {
	pb.UnimplementedNodeServiceServer
	// status is nil while the node is unavailable.
	status atomic.Pointer[pb.Status]
	export func(*pb.ExportRewardsRequest, grpc.ServerStreamingServer[pb.PaidRewards]) error
	// flags name this node in a command line.
	flags []string
}

func serveFixed(t *testing.T, now *pb.Status) *fixedNode {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	n := &fixedNode{flags: []string{"--api", listener.Addr().String(), "--data-dir", t.TempDir()}}
	n.status.Store(now)
	server := grpc.NewServer()
	pb.RegisterNodeServiceServer(server, n)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return n
}

func (n *fixedNode) GetStatus(context.Context, *pb.GetStatusRequest) (*pb.Status, error) {
	if now := n.status.Load(); now != nil {
		return now, nil
	}
	return nil, status.Error(codes.Unavailable, "restarting")
}

func (n *fixedNode) ExportRewards(r *pb.ExportRewardsRequest, s grpc.ServerStreamingServer[pb.PaidRewards]) error {
	return n.export(r, s)
}

// inTerminal returns the output of a command in a terminal of 80 columns, and requires its exit code.
func inTerminal(t *testing.T, code int, args ...string) string {
	t.Helper()
	var out strings.Builder
	require.Equal(t, code, run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out, Columns: 80}, args), &out)
	return out.String()
}
