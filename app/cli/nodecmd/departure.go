package nodecmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const departureText = `While a third or more of the weight that recently voted is silent, a node stops reporting
layers as final, because the network may be partitioned. This command tells a running node that the silent
weight has left the network. It asks for confirmation, and affects only this node.

Without it, finality resumes when the weight votes again, or after the tortoise window.`

func confirmDeparture(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "confirm-departure [flags]", Short: "let layers become final without the weight that stopped voting",
		Long: departureText,
	}
	var since uint32 // of the dry run, so that the confirmation is for the wait that was shown
	return nodeapi.WithChange(ui, c, 0, 0,
		func(ctx context.Context, c pb.ActionServiceClient, _ []string, step nodeapi.Step) (nodeapi.Change, error) {
			reply, err := c.ConfirmDeparture(ctx, &pb.ConfirmDepartureRequest{SinceLayer: since, DryRun: step.DryRun})
			since = reply.GetSinceLayer()
			return reply, err
		})
}
