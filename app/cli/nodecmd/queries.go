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

const statusText = `Shows a running node's sync state, its earnings, and anything that needs attention.

Each problem is a root cause, and comes with advice on how to fix it. Its cost and the problems that it causes
are grouped under it, and clear when it does. A notice needs no action, but means that the node is not fully
healthy yet, for example while it starts or syncs.

The exit code is 0 if all is well, 1 if there is a problem or a notice, and 2 if the node does not respond. The
command returns within five seconds. Anything that the node could not determine by then is marked as unknown.`

// statusTimeout is longer than the node takes for a status, whichever of its parts hangs.
const statusTimeout = 4500 * time.Millisecond

var errNoStatus = errors.New("the node did not respond within five seconds, so its state is unknown; " +
	"check whether its process is frozen, overloaded or unreachable")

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
	c = nodeapi.Command(ui, "status", "show the node's health, and how to fix any problems",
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
	c := nodeapi.Command(ui, "peers", "list a running node's peers",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListPeersResponse, error) {
			return pb.NewNodeServiceClient(conn).ListPeers(ctx, new(pb.ListPeersRequest))
		}, render.Peers)
	c.Long = `Lists the peers that a running node is connected to, and the addresses at which peers reach it.
A standalone network has neither.`
	return liveview.Watchable(ui, c)
}

func nodeAudit(ui *terminal.UI) *cobra.Command {
	older := new(pb.ListActionsRequest)
	c := nodeapi.Command(ui, "audit", "show the audit log",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListActionsResponse, error) {
			return pb.NewActionServiceClient(conn).ListActions(ctx, older)
		}, render.Actions)
	c.Flags().Int64Var(&older.Before, "before", 0, "show only actions before this `id`")
	return liveview.Watchable(ui, c)
}

func nodeSchedules(ui *terminal.UI) *cobra.Command {
	return liveview.Watchable(ui, nodeapi.Command(ui, "schedules", "list PoET schedules and their next cycle gaps",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.Status, error) {
			s, err := pb.NewNodeServiceClient(conn).GetStatus(ctx, new(pb.GetStatusRequest))
			return &pb.Status{Schedules: s.GetSchedules()}, err
		}, render.Schedules))
}
