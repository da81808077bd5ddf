package identitycmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func identitySaveKeys(ui *terminal.UI) *cobra.Command {
	c := nodeapi.ActionCommand(ui, "save-keys", "write lost key files again, from the memory of a running node",
		func(ctx context.Context, client pb.ActionServiceClient, _ []string) (*pb.Action, error) {
			return client.SaveKeys(ctx, new(pb.SaveKeysRequest))
		})
	c.Long = `Has a running node write a file for each key whose file was deleted, replaced or damaged, unless
the identity is retired. The files go into the node's directory of keys, and nothing is
overwritten: a damaged file is renamed, and if another key has the name, the saved key gets a
new one.`
	return c
}
