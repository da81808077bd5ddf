package nodecmd

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func nodeActions(ui *terminal.UI) []*cobra.Command {
	return []*cobra.Command{
		nodeapi.ActionCommand(ui, "start-smeshing", "start smeshing with all identities on a running node",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.StartSmeshing(ctx, new(pb.StartSmeshingRequest))
			}),
		nodeapi.ActionCommand(ui, "stop-smeshing", "stop smeshing; the node keeps running",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.StopSmeshing(ctx, new(pb.StopSmeshingRequest))
			}),
		confirmDeparture(ui),
		nodeapi.ActionCommand(ui, "test-webhook", "send a test message to the webhook and the heartbeat URL",
			func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
				return c.TestWebhook(ctx, new(pb.TestWebhookRequest))
			}),
		nodeapi.ActionCommand(ui, "set-log-level LEVEL [MODULE]", "set a log level in all processes",
			func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
				return c.SetLogLevel(ctx, &pb.SetLogLevelRequest{Level: args[0], Module: cmp.Or(args[1], "*")})
			}),
	}
}
