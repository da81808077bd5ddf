package cli

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// costlySchedules is a node on which a change to the schedule "early" costs an epoch.
type costlySchedules struct {
	pb.UnimplementedActionServiceServer
	applied atomic.Pointer[pb.SetScheduleRequest]
}

func (s *costlySchedules) SetSchedule(_ context.Context, r *pb.SetScheduleRequest) (*pb.SetScheduleResponse, error) {
	change := &pb.ScheduleChange{
		From: "default", To: r.Schedule, Identities: r.Identities, PublishEpoch: 9,
		Cost: pb.ScheduleCost_SCHEDULE_COST_FREE,
	}
	if r.Schedule == "early" {
		change.Cost = pb.ScheduleCost_SCHEDULE_COST_LOSES_EPOCH
	}
	reply := &pb.SetScheduleResponse{Changes: []*pb.ScheduleChange{change}}
	if !r.DryRun {
		s.applied.Store(r)
		reply.Action = &pb.Action{Description: "it", Ended: true}
	}
	return reply, nil
}

func TestIdentitySchedule_AsksBeforeItCostsAnEpoch(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server, node := grpc.NewServer(), new(costlySchedules)
	pb.RegisterActionServiceServer(server, node)
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	schedule := func(code int, args ...string) string {
		out := new(output)
		args = append([]string{"identity", "schedule", "--api", listener.Addr().String()}, args...)
		require.Equal(t, code, run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, args), out)
		return out.String()
	}
	const cost = "a, b, c and 1 more: from default to early costs an epoch: no rewards in epoch 9"
	require.Contains(t, schedule(exitOK, "--dry-run", "early", "a", "b", "c", "d"), cost)
	require.Contains(t, schedule(exitError, "early", "a", "b", "c", "d"), cost)
	require.Nil(t, node.applied.Load())
	require.Contains(t, schedule(exitOK, "--yes", "early", "a"), "done: it")
	require.True(t, node.applied.Load().AcceptLostEpoch)
	require.Contains(t, schedule(exitOK, "-", "a"), "costs no epoch")
	require.Empty(t, node.applied.Load().Schedule)
	require.False(t, node.applied.Load().AcceptLostEpoch)
}
