package farmcmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const drainText = `
Labels are copied, also between machines. Those that no disk can supply are computed, and the command asks first. An
identity proves from the old disk until its new data is verified. Nothing is deleted without --delete.
"smeshery disk list" shows the progress, and says when a disk can be removed.`

func diskDrain(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "drain DISK [flags]", Short: "move the identities of a disk to other disks",
		Long: "Moves all identities of a disk to disks with free space on other physical devices." + drainText,
	}
	return withDrain(ui, c, func(r *pb.DrainDiskRequest, name string) { r.Disk = name })
}

func workerDrain(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "drain WORKER [flags]", Short: "move the identities of a machine to other machines",
		Long: "Drains all disks that a storage worker has now." + drainText,
	}
	return withDrain(ui, c, func(r *pb.DrainDiskRequest, name string) { r.Worker = name })
}

func withDrain(ui *terminal.UI, c *cobra.Command, setName func(*pb.DrainDiskRequest, string)) *cobra.Command {
	r := new(pb.DrainDiskRequest)
	c.Flags().StringVar(&r.Destination, "to", "", "storage worker or `disk` that gets the identities; default is any")
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	nodeapi.DeleteFlag(c.Flags(), &r.Delete)
	c.Flags().BoolVar(&r.KeepDevice, "keep-device", false,
		"the physical device stays, so the data may move to its other partitions or directories")
	c.Flags().BoolVar(&r.Cancel, "cancel", false, "end the drain; identities that have moved stay on their new disks")
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			setName(r, args[0])
			r.DryRun = dryRun
			reply, err := c.DrainDisk(ctx, r)
			r.Deletable = reply.GetDeletable() // the real request confirms what the dry run has shown
			r.Initializable = reply.GetInitialized()
			return reply, err
		})
}
