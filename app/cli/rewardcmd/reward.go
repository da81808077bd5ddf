package rewardcmd

import (
	"context"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// New returns the command reward.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "reward", "show and export rewards, and set where they go",
		"Shows what a running node's identities have earned. A coinbase is an account that receives rewards.",
		rewardSummary(ui), rewardExport(ui), rewardSetCoinbase(ui))
}

func rewardSummary(ui *terminal.UI) *cobra.Command {
	request := new(pb.ListCoinbasesRequest)
	c := nodeapi.Command(ui, "summary", "show each coinbase's balance and rewards",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListCoinbasesResponse, error) {
			return pb.NewNodeServiceClient(conn).ListCoinbases(ctx, request)
		}, render.Coinbases)
	c.Flags().Uint32Var(&request.Offset, "offset", 0, "`number` of rows to skip")
	return liveview.Watchable(ui, c)
}

func rewardSetCoinbase(ui *terminal.UI) *cobra.Command {
	return nodeapi.ActionCommand(ui, "set-coinbase ADDRESS [IDENTITY]",
		"change the node's or an identity's coinbase",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			return client.SetCoinbase(ctx, &pb.SetCoinbaseRequest{Coinbase: args[0], Identity: args[1]})
		})
}
