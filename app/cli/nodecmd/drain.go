package nodecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func nodeDrain(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "drain DISK [flags]", Short: "move the identities of a disk to other disks",
		Long: `Has a running node move all identities of a disk to disks with room. DISK is a name from
"smeshery node disks", which also shows the progress.

Data is copied and verified if the disk can be read and its machine has room. Otherwise it is
initialized again, and the command asks first. An identity proves from the old disk until its new
data is verified. Nothing is deleted there.`,
	}
	client := nodeapi.NewClient(ui, c.Flags(), nodeconfig.DataDirFlag(c.Flags()))
	request := new(pb.DrainDiskRequest)
	c.Flags().BoolVar(&client.AsJSON, "json", false, "print the reply as JSON")
	c.Flags().BoolVar(&request.Cancel, "cancel", false, "end the drain, and use the disk again")
	dryRun := c.Flags().Bool("dry-run", false, "only show what the drain would do")
	yes := c.Flags().Bool("yes", false, "initialize data again without a question")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		request.Disk = args[0]
		reply, err := drainDisk(ctx, client, request, *dryRun, *yes)
		if err != nil {
			return err
		}
		return client.Print(reply, func(w io.Writer) {
			if !request.Cancel {
				fmt.Fprintln(w, drainForecast(reply))
			}
			render.Outcome(w, reply.Action)
		})
	})
}

// drainDisk first asks the node what the change would do. Unless that is all that was requested, it then makes the
// change, after a confirmation if data is initialized again.
func drainDisk(
	ctx context.Context, client *nodeapi.Client, request *pb.DrainDiskRequest, dryRun, yes bool,
) (*pb.DrainDiskResponse, error) {
	request.DryRun = true
	preview, err := nodeapi.Act(ctx, client, pb.ActionServiceClient.DrainDisk, request)
	if err != nil || dryRun {
		return preview, err
	}
	if preview.Initialized > 0 {
		if err := client.Confirm(yes, drainForecast(preview)); err != nil {
			return nil, err
		}
	}
	request.DryRun = false
	return nodeapi.Act(ctx, client, pb.ActionServiceClient.DrainDisk, request)
}

func drainForecast(r *pb.DrainDiskResponse) string {
	text := fmt.Sprintf("%d identities are copied, %d are initialized again, and %d wait for a disk with room.",
		r.Copied, r.Initialized, r.WithoutRoom)
	if r.Obstacle != "" {
		text += fmt.Sprintf(" This keeps the disk from being removed: %q", r.Obstacle)
	}
	return text
}
