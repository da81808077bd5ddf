package identitycmd

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func identityUnits(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "units UNITS IDENTITY … [flags]", Short: "grow or shrink identities' PoST data",
		Long: `Tells a running node to resize identities.

Data grows in place, so its disk needs enough free space. Meanwhile the identity keeps proving with its old
size, and does not miss an epoch. The network counts the new size from the second ATX that has it.

Shrinking deletes the labels beyond the new size, including those that an unfinished expansion has written. The
command asks for confirmation first.` + nodeapi.SelectorsText,
	}
	client := nodeapi.ClientFor(ui, c)
	c.Flags().BoolVar(&client.AsJSON, "json", false, "print the response as JSON")
	dryRun := c.Flags().Bool("dry-run", false, "only show what the change would do")
	yes := c.Flags().Bool("yes", false, "delete labels without prompting")
	return command.WithArgs(c, 2, command.Many, func(ctx context.Context, args []string) error {
		units, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil {
			return command.Usagef("units %q, expected a number", args[0])
		}
		request := &pb.SetUnitsRequest{Identities: args[1:], Units: uint32(units)}
		reply, err := setUnits(ctx, client, request, *dryRun, *yes)
		if err != nil {
			return err
		}
		return client.Print(reply, func(w *terminal.Table) {
			for _, c := range reply.Changes {
				terminal.Row(w, sizeText(c))
			}
			render.Outcome(w, reply.Action)
		})
	})
}

// setUnits first asks the node what the change would do. Unless that is all that was requested, it then makes the
// change, after a confirmation if it deletes labels.
func setUnits(
	ctx context.Context, client *nodeapi.Client, request *pb.SetUnitsRequest, dryRun, yes bool,
) (*pb.SetUnitsResponse, error) {
	return nodeapi.Previewed(ctx, client, dryRun,
		func(ctx context.Context, c pb.ActionServiceClient, step nodeapi.Step) (*pb.SetUnitsResponse, error) {
			request.DryRun = step.DryRun
			request.Confirmation = step.Confirmation
			return c.SetUnits(ctx, request)
		},
		func(preview *pb.SetUnitsResponse) error { return confirmShrink(client.UI, yes, preview.Changes) })
}

// confirmShrink asks if changes delete labels.
func confirmShrink(ui *terminal.UI, yes bool, changes []*pb.SizeChange) error {
	var lines strings.Builder
	for _, c := range changes {
		if c.Deletable > 0 || c.To < c.From { // fewer units cost weight, even if no label is deleted
			terminal.Row(&lines, sizeText(c))
		}
	}
	if lines.Len() == 0 {
		return nil
	}
	return ui.Confirm(yes, lines.String()+
		"Deleted labels can only be restored by recomputing them. An identity's weight is proportional to its units.")
}

func sizeText(c *pb.SizeChange) string {
	text := fmt.Sprintf("%s: from %d to %s", c.Identity, c.From, english.Plural(int(c.To), "unit", ""))
	if c.Deletable > 0 && c.To >= c.From {
		text = fmt.Sprintf("%s: stops growing at %s", c.Identity, english.Plural(int(c.To), "unit", ""))
	}
	if c.AfterFirstAtx {
		text += " after its first ATX"
	}
	switch {
	case c.From == 0:
		return fmt.Sprintf("%s: has no data yet, and will get %s", c.Identity, english.Plural(int(c.To), "unit", ""))
	case c.Deletable > c.Bytes:
		return fmt.Sprintf("%s; deletes the last %s of labels in %s, plus any written before it stops growing: "+
			"at most %s in total", text, humanize.IBytes(c.Bytes), c.Location, humanize.IBytes(c.Deletable))
	case c.Deletable > 0, c.To < c.From:
		return fmt.Sprintf("%s; deletes the last %s of labels in %s", text, humanize.IBytes(c.Bytes), c.Location)
	case c.From == c.To:
		return fmt.Sprintf("%s: keeps its %s", c.Identity, english.Plural(int(c.To), "unit", ""))
	}
	return fmt.Sprintf("%s; adds %s of labels in %s", text, humanize.IBytes(c.Bytes), c.Location)
}
