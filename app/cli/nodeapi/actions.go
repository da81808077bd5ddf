package nodeapi

import (
	"context"

	"github.com/spf13/cobra"
	grpc "google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// ActionMethod requests an action with the arguments of a command.
type ActionMethod func(context.Context, pb.ActionServiceClient, []string) (*pb.Action, error)

// ActionCommand returns a command that requests an action, and prints what the node has done.
func ActionCommand(ui *terminal.UI, use, summary string, call ActionMethod) *cobra.Command {
	return Command(ui, use, summary,
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.Action, error) {
			return call(ctx, pb.NewActionServiceClient(conn), args)
		}, render.Done)
}

// Act calls a method of the node's ActionService.
func Act[Request, Reply any](
	ctx context.Context, n *Client,
	method func(pb.ActionServiceClient, context.Context, Request, ...grpc.CallOption) (Reply, error), r Request,
) (reply Reply, err error) {
	err = n.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		reply, err = method(pb.NewActionServiceClient(conn), ctx, r)
		return err
	})
	return reply, err
}
