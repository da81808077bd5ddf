package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const statusText = `Shows where a running node is, what it earns, and what needs attention.

Each problem is a cause, with what to do about it. Below it are its cost and the other problems that it causes, which
end with it. A notice needs no action, but all is not well yet, as while the node starts or syncs.

The exit code is 0 if all is well, 1 if there is a problem or a notice, and 2 if the node does not reply.
The command ends within five seconds. What the node could not find out by then is marked as unknown.`

// statusTimeout is longer than the node takes for a status, whichever of its parts hangs.
const statusTimeout = 4500 * time.Millisecond

var errNoStatus = errors.New("the node has not replied within five seconds, so nothing is known about it; " +
	"check whether its process is frozen, overloaded or cut off")

func getStatus(ctx context.Context, conn *grpc.ClientConn) (*pb.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	reply, err := pb.NewNodeServiceClient(conn).GetStatus(ctx, new(pb.GetStatusRequest))
	if status.Code(err) == codes.DeadlineExceeded {
		return nil, errNoStatus
	}
	return reply, err
}

// Status returns the command status.
func Status(ui *terminal.UI) *cobra.Command {
	var c *cobra.Command
	c = nodeapi.Command(ui, "status", "show whether all is well, and what to do if not",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.Status, error) {
			return getStatus(ctx, conn)
		},
		func(t *terminal.Table, reply *pb.Status) {
			if !liveview.IsWatched(c) {
				render.Status(t, reply)
				return
			}
			// A watched output loses its end if it is higher than the terminal, so the problems come first.
			render.Findings(t, reply.Problems, reply.Notices)
			fmt.Fprintln(t)
			render.Overview(t, reply)
		})
	c.Long = statusText
	return liveview.Watchable(ui, c)
}

// Peers returns the command peers.
func Peers(ui *terminal.UI) *cobra.Command {
	c := nodeapi.Command(ui, "peers", "list the peers of a running node",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListPeersResponse, error) {
			return pb.NewNodeServiceClient(conn).ListPeers(ctx, new(pb.ListPeersRequest))
		}, render.Peers)
	c.Long = `Lists the peers that a running node is connected to, and the addresses at which peers reach it.
A standalone network has neither.`
	return liveview.Watchable(ui, c)
}

func nodeAudit(ui *terminal.UI) *cobra.Command {
	older := new(pb.ListActionsRequest)
	c := nodeapi.Command(ui, "audit", "list the actions of operators",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListActionsResponse, error) {
			return pb.NewActionServiceClient(conn).ListActions(ctx, older)
		}, render.Actions)
	c.Flags().Int64Var(&older.Before, "before", 0, "only actions before this `id`")
	return liveview.Watchable(ui, c)
}

func nodeSchedules(ui *terminal.UI) *cobra.Command {
	return liveview.Watchable(ui, nodeapi.Command(ui, "schedules", "list PoET schedules with their next gaps",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.Status, error) {
			s, err := pb.NewNodeServiceClient(conn).GetStatus(ctx, new(pb.GetStatusRequest))
			return &pb.Status{Schedules: s.GetSchedules()}, err
		}, render.Schedules))
}
