package farmcmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const drainText = `
Labels are copied, between machines if necessary. Labels that no disk can supply are recomputed, after a
confirmation. Each identity proves from the old disk until its new data is verified. Nothing is deleted without
--delete. "smeshery disk list" shows the progress, and when a disk is safe to remove.`

func diskDrain(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "drain DISK [flags]", Short: "move a disk's identities to other disks",
		Long: "Moves all identities on a disk to disks with free space on other physical devices." + drainText,
	}
	return withDrain(ui, c, func(r *pb.DrainDiskRequest, name string) { r.Disk = name })
}

func workerDrain(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "drain WORKER [flags]", Short: "move a machine's identities to other machines",
		Long: "Drains all of a storage worker's current disks." + drainText,
	}
	return withDrain(ui, c, func(r *pb.DrainDiskRequest, name string) { r.Worker = name })
}

func withDrain(ui *terminal.UI, c *cobra.Command, setName func(*pb.DrainDiskRequest, string)) *cobra.Command {
	r := new(pb.DrainDiskRequest)
	c.Flags().StringVar(&r.Destination, "to", "", "destination storage worker or `disk`; default is any")
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	nodeapi.DeleteFlag(c.Flags(), &r.Delete)
	c.Flags().BoolVar(&r.KeepDevice, "keep-device", false,
		"allow moving the data to other partitions or directories on the same physical device")
	c.Flags().BoolVar(&r.Cancel, "cancel", false,
		"cancel the drain; identities that have already moved stay on their new disks")
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			setName(r, args[0])
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			return c.DrainDisk(ctx, r)
		})
}
