package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// actionMethod requests an action with the arguments of a command.
type actionMethod func(context.Context, pb.ActionServiceClient, []string) (*pb.Action, error)

func action(e *env, use, summary string, call actionMethod) *cobra.Command {
	return nodeCall(e, use, summary,
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.Action, error) {
			return call(ctx, pb.NewActionServiceClient(conn), args)
		}, showDone)
}

func showDone(w io.Writer, a *pb.Action) { fmt.Fprintf(w, "done: %s\n", a.Description) }

// showOutcome is showDone for a reply that has no action after a dry run.
func showOutcome(w io.Writer, a *pb.Action) {
	if a == nil {
		fmt.Fprintln(w, "dry run: nothing was changed")
		return
	}
	showDone(w, a)
}

func nodeActions(e *env) []*cobra.Command {
	return []*cobra.Command{
		action(e, "start", "start smeshing",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.StartSmeshing(ctx, new(pb.StartSmeshingRequest))
			}),
		action(e, "stop", "stop smeshing; the node keeps running",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.StopSmeshing(ctx, new(pb.StopSmeshingRequest))
			}),
		action(e, "coinbase ADDRESS [IDENTITY]", "change the coinbase of the node or of an identity",
			func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
				return c.SetCoinbase(ctx, &pb.SetCoinbaseRequest{Coinbase: args[0], Identity: args[1]})
			}),
		action(e, "test-webhook", "send a test message to the webhook and to the heartbeat URL",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.TestWebhook(ctx, new(pb.TestWebhookRequest))
			}),
		action(e, "log-level LEVEL [MODULE]", "set a log level in all processes",
			func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
				return c.SetLogLevel(ctx, &pb.SetLogLevelRequest{Level: args[0], Module: cmp.Or(args[1], "*")})
			}),
		nodeDrain(e),
	}
}

// act calls a method of the node's ActionService.
func act[Request, Reply any](
	ctx context.Context, n *nodeClient,
	method func(pb.ActionServiceClient, context.Context, Request, ...grpc.CallOption) (Reply, error), r Request,
) (reply Reply, err error) {
	err = n.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		reply, err = method(pb.NewActionServiceClient(conn), ctx, r)
		return err
	})
	return reply, err
}
