package identitycmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func identityInitialize(ui *terminal.UI) *cobra.Command {
	r := new(pb.InitializeDataRequest)
	c := nodeapi.ActionCommand(ui, "initialize IDENTITY", "initialize PoST data that is missing",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			r.Identity = args[0]
			return client.InitializeData(ctx, r)
		})
	c.Long = `Has a running node initialize missing or damaged PoST data. Without this command a node waits
for data that an identity had before, since its disk may not be mounted. Only missing labels
are computed; postdata_metadata.json is restored from existing ones. Move a corrupt label
file away first; "smeshery post verify" finds it.`
	c.Flags().Uint32Var(&r.Units, "units", 0, "`number` of units, for an identity that has waited for a post-service")
	return c
}

func identityCheckData(ui *terminal.UI) *cobra.Command {
	r := new(pb.CheckDataRequest)
	c := nodeapi.ActionCommand(ui, "check-data IDENTITY", "request a check of PoST data",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			r.Identity = args[0]
			return client.CheckData(ctx, r)
		})
	c.Flags().Float64Var(&r.Percent, "percent", 0.001, "`share` of the labels to compute again")
	return c
}
