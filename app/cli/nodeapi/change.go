package nodeapi

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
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

// Step is what a request adds to the arguments of a command: it is a dry run, or repeats the confirmation of one.
type Step struct {
	DryRun       bool
	Confirmation string
}

// ChangeMethod requests a change with the arguments of a command, or only its dry run.
type ChangeMethod func(ctx context.Context, c pb.ActionServiceClient, args []string, step Step) (Change, error)

// WithChange completes a command that has the flags --dry-run and --yes. It begins with a dry run, and asks before a
// change that the node says needs a confirmation.
func WithChange(ui *terminal.UI, c *cobra.Command, least, most int, call ChangeMethod) *cobra.Command {
	client := ClientFor(ui, c)
	c.Flags().BoolVar(&client.AsJSON, "json", false, "print the response as JSON")
	onlyDryRun := c.Flags().Bool("dry-run", false, "only show what would be done")
	yes := c.Flags().Bool("yes", false, "do not ask for confirmation")
	return command.WithArgs(c, least, most, func(ctx context.Context, args []string) error {
		reply, err := Previewed(ctx, client, *onlyDryRun,
			func(ctx context.Context, c pb.ActionServiceClient, step Step) (Change, error) {
				return call(ctx, c, args, step)
			},
			func(preview Change) error { return confirm(ui, *yes, preview) })
		if err != nil {
			return err
		}
		return client.Print(reply, func(t *terminal.Table) {
			render.Effects(t, reply.GetEffects())
			if hasNothingToDo(reply) {
				terminal.Row(t, "nothing to do")
				return
			}
			render.Outcome(t, reply.GetAction())
		})
	})
}

// Previewed requests a dry run, has it accepted, and then requests exactly what it has shown. If the node would do
// something else by then, it begins again.
func Previewed[Reply any](
	ctx context.Context, client *Client, onlyDryRun bool,
	call func(context.Context, pb.ActionServiceClient, Step) (Reply, error), accept func(preview Reply) error,
) (reply Reply, err error) {
	var isOutdated bool
	request := func(step Step) error {
		return client.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
			reply, err = call(ctx, pb.NewActionServiceClient(conn), step)
			isOutdated = status.Code(err) == codes.Aborted
			return err
		})
	}
	const maxPreviews = 5
	for range maxPreviews {
		if err := request(Step{DryRun: true}); err != nil || onlyDryRun || hasNothingToDo(reply) {
			return reply, err
		}
		if err := accept(reply); err != nil {
			return reply, err
		}
		var step Step
		if preview, ok := any(reply).(interface{ GetConfirmation() string }); ok {
			step.Confirmation = preview.GetConfirmation()
		}
		err = request(step)
		if !isOutdated {
			break
		}
		fmt.Fprintln(client.Stderr, err)
	}
	return reply, err
}

func hasNothingToDo(reply any) bool {
	change, ok := reply.(interface{ GetNothingToDo() bool })
	return ok && change.GetNothingToDo()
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
