package farmcmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Disk returns the command disk.
func Disk(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "disk", "plan, add, fill and drain PoST data disks",
		`Manages the disks of a running node. DISK is a name from "smeshery disk list". `+
			"You can omit the WORKER prefix if no other disk has that name.",
		diskList(ui), diskCopies(ui), diskForecast(ui), diskAdd(ui), diskFill(ui), diskDrain(ui), diskReplace(ui),
		diskPrune(ui), diskForget(ui))
}

func diskAdd(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "add WORKER:NAME [flags]", Short: "confirm a disk that contains other files",
		Long: `A storage worker automatically uses every empty filesystem mounted under its --disk-root. This
command confirms a filesystem that contains files other than PoST data, or that is a bind mount of a directory.
Existing files are not changed. NAME is the mount point under --disk-root. Omit WORKER for the node's own
worker.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			return c.AddDisk(ctx, &pb.AddDiskRequest{
				Disk: args[0], DryRun: step.DryRun, Confirmation: step.Confirmation,
			})
		})
}

func diskFill(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "fill DISK --units UNITS [flags]", Short: "create identities to fill a disk's free space",
		Long: `Creates as many identities as a disk can hold and prove within the cycle gap. The command asks
for confirmation. "smeshery disk list" shows the progress.`,
	}
	r := new(pb.FillDiskRequest)
	c.Flags().Uint32Var(&r.Units, "units", 0, "`number` of units per identity")
	c.Flags().Uint32Var(&r.Count, "count", 0, "`number` of identities; default is as many as fit")
	flags := c.Flags()
	c.Flags().StringVar(&r.Prefix, "prefix", "", "key file `name` prefix; default is the disk name")
	c.Flags().StringVar(&r.Coinbase, "coinbase", "", "reward `address`; default is the node's coinbase")
	c.Flags().StringVar(&r.Schedule, "schedule", "", "PoET schedule `name`, or auto; default is the node's schedule")
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			if flags.Changed("count") && r.Count == 0 {
				return nil, command.Usagef("--count 0, expected at least 1; omit it to create as many as fit")
			}
			r.Disk = args[0]
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			return c.FillDisk(ctx, r)
		})
}

func diskReplace(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "replace DISK [flags]", Short: "move all of a disk's identities to a replacement disk",
		Long: `First mount the new disk in place of the dead one, or specify another disk with --with. Labels
are copied if any disk can supply them. Otherwise they are recomputed, after a confirmation.`,
	}
	r := new(pb.ReplaceDiskRequest)
	c.Flags().StringVar(&r.Destination, "with", "", "replacement `disk`; default is the one mounted in its place")
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			r.Disk = args[0]
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			return c.ReplaceDisk(ctx, r)
		})
}

func diskPrune(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "prune DISK [IDENTITY …] [flags]", Short: "delete unused copies of PoST data",
		Long: `Lists the unused copies on a disk, or on all of a storage worker's disks, and asks for
confirmation. IDENTITY filters them by name, id, pattern or tag. The node then hides each unused copy's files
and verifies the active copy without them. It deletes the files only if that succeeds, and restores them
otherwise. "smeshery disk copies" shows what is left, and why.`,
	}
	r := new(pb.PruneDataRequest)
	c.Flags().BoolVar(&r.Cancel, "cancel", false, "keep the copies that have not been deleted yet")
	return nodeapi.WithChange(ui, c, 1, command.Many,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			r.Disk = args[0]
			r.Identities = args[1:]
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			return c.PruneData(ctx, r)
		})
}

func diskForget(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "forget DISK [flags]", Short: "stop listing a disk that is gone",
		Long: `Removes an unmounted disk from the node's disk list. No files on it are changed. The command
refuses a disk that an identity uses, and asks for confirmation if the disk may hold the only copy of some
labels.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			return c.ForgetDisk(ctx, &pb.ForgetDiskRequest{
				Disk: args[0], DryRun: step.DryRun, Confirmation: step.Confirmation,
			})
		})
}
