package identitycmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/tags"
)

func identityTag(ui *terminal.UI) *cobra.Command {
	c := nodeapi.ActionCommand(ui, "tag TAGS IDENTITY …", "set or remove identities' tags",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			changes, err := tags.Parse(args[0])
			if err != nil {
				return nil, command.Usagef("the tags come first, and then the identities: %v", err)
			}
			if len(args) > 2 && tags.IsSelector(args[1]) { // as in kubectl label, it may be meant as a second tag
				return nil, command.Usagef("%.80q could be a tag or a selector; join tags with commas, "+
					"and give a selector of tags alone or after the names", args[1])
			}
			return client.SetTags(ctx, &pb.SetTagsRequest{Identities: args[1:], Tags: changes})
		})
	c.Long = `Tells a running node to tag identities. TAGS is KEY=VALUE, or several of these with commas between
them. KEY= removes a tag, and other tags are kept. Keys and values have up to 63 letters, digits, -, _ and dots.

Rewards count for the new tags from the next layer on, so earlier statements do not change.` + nodeapi.SelectorsText
	return c
}
