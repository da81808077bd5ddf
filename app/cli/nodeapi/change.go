package nodeapi

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

// Change is a reply that describes its effects, such as a pb.Change.
type Change interface {
	proto.Message
	GetAction() *pb.Action
	GetEffects() []string
	GetNeedsConfirmation() bool
}

// ChangeMethod requests a change with the arguments of a command, or only its dry run.
type ChangeMethod func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (Change, error)

// WithChange completes a command that has the flags --dry-run and --yes. It begins with a dry run, and asks before a
// change that the node says needs a confirmation.
func WithChange(ui *terminal.UI, c *cobra.Command, least, most int, call ChangeMethod) *cobra.Command {
	client := ClientFor(ui, c)
	c.Flags().BoolVar(&client.AsJSON, "json", false, "print the response as JSON")
	onlyDryRun := c.Flags().Bool("dry-run", false, "only show what would be done")
	yes := c.Flags().Bool("yes", false, "do not ask for confirmation")
	return command.WithArgs(c, least, most, func(ctx context.Context, args []string) error {
		var reply Change
		request := func(dryRun bool) error {
			return client.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
				reply, err = call(ctx, pb.NewActionServiceClient(conn), args, dryRun)
				return err
			})
		}
		const dryRun, forReal = true, false
		if err := request(dryRun); err != nil {
			return err
		}
		if !*onlyDryRun {
			if err := confirm(ui, *yes, reply); err != nil {
				return err
			}
			if err := request(forReal); err != nil {
				return err
			}
		}
		return client.Print(reply, func(t *terminal.Table) {
			render.Effects(t, reply.GetEffects())
			render.Outcome(t, reply.GetAction())
		})
	})
}

func confirm(ui *terminal.UI, yes bool, preview Change) error {
	if !preview.GetNeedsConfirmation() {
		return nil
	}
	var text strings.Builder
	render.Effects(&text, preview.GetEffects())
	return ui.Confirm(yes, strings.TrimSuffix(text.String(), "\n"))
}

// DeleteFlag adds --delete to a command that moves identities.
func DeleteFlag(set *pflag.FlagSet, deletes *bool) {
	set.BoolVar(deletes, "delete", false,
		"delete each old copy once the new one has been verified without it; asks for confirmation")
}

// RateFlag adds --rate to a command that copies labels.
func RateFlag(set *pflag.FlagSet, bytesPerSecond *uint64) {
	set.Func("rate", "maximum `bytes` per second to read from each disk, such as 100MB; default is no limit",
		func(text string) (err error) {
			*bytesPerSecond, err = literal.Rate(text)
			return err
		})
}
