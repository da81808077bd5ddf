package identitycmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func identitySaveKeys(ui *terminal.UI) *cobra.Command {
	c := nodeapi.ActionCommand(ui, "save-keys", "rewrite lost key files from a running node's memory",
		func(ctx context.Context, client pb.ActionServiceClient, _ []string) (*pb.Action, error) {
			return client.SaveKeys(ctx, new(pb.SaveKeysRequest))
		})
	c.Long = `Tells a running node to rewrite each key file that was deleted, replaced or damaged, unless the
identity is retired. The files go into the node's key directory, and nothing is overwritten: a damaged file is
renamed, and if another key has taken the name, the saved key gets a new one.`
	return c
}
