package rewardcmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// New returns the command reward.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "reward", "show and export rewards, and set where they go",
		"Shows what a running node's identities have earned. A coinbase is an account that receives rewards.",
		rewardSummary(ui), rewardExport(ui), rewardSetCoinbase(ui))
}

func rewardSetCoinbase(ui *terminal.UI) *cobra.Command {
	c := nodeapi.ActionCommand(ui, "set-coinbase ADDRESS [IDENTITY …]",
		"change the node's or some identities' coinbase",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			return client.SetCoinbase(ctx, &pb.SetCoinbaseRequest{Coinbase: args[0], Identities: args[1:]})
		})
	c.Long = `Without IDENTITY, changes the coinbase of all identities that have none of their own. With IDENTITY,
an empty ADDRESS returns them to the node's coinbase.` + nodeapi.SelectorsText
	return c
}
