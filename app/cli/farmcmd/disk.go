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
	return command.Parent(ui, "disk", "plan, add, fill and drain the disks for PoST data",
		"Manages the disks of a running node. DISK is a name from \"smeshery disk list\". You can leave out its "+
			"WORKER if no other disk has that name.",
		diskList(ui), diskCopies(ui), diskForecast(ui), diskAdd(ui), diskFill(ui), diskDrain(ui), diskReplace(ui),
		diskPrune(ui), diskForget(ui))
}

func diskAdd(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "add WORKER:NAME [flags]", Short: "confirm a disk that has other files",
		Long: `A storage worker uses each empty file system that is mounted below its --disk-root, without any command.
This command confirms one that has other files than PoST data, or that is a bind mount of a directory. It changes none
of these files. NAME is the mount point below the --disk-root. For the node's own worker, leave out WORKER.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			return c.AddDisk(ctx, &pb.AddDiskRequest{Disk: args[0], DryRun: dryRun})
		})
}

func diskFill(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "fill DISK --units UNITS [flags]", Short: "create identities for the free space of a disk",
		Long: `Creates as many identities as a disk can hold, and can prove within the cycle gap.
The command asks first. "smeshery disk list" shows the progress.`,
	}
	r := new(pb.FillDiskRequest)
	c.Flags().Uint32Var(&r.Units, "units", 0, "`number` of units of each identity")
	c.Flags().Uint32Var(&r.Count, "count", 0, "`number` of identities; default is as many as fit")
	c.Flags().StringVar(&r.Prefix, "prefix", "", "`name` of the key files, before their number; default is the disk's")
	c.Flags().StringVar(&r.Coinbase, "coinbase", "", "`address` for their rewards; default is the node's")
	c.Flags().StringVar(&r.Schedule, "schedule", "", "`name` of their PoET schedule, or auto; default is the node's")
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			r.Disk = args[0]
			r.DryRun = dryRun
			return c.FillDisk(ctx, r)
		})
}

func diskReplace(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "replace DISK [flags]", Short: "give all identities of a disk a new disk",
		Long: `Mount the new disk in the place of the dead one first, or name another disk with --with.
Labels are copied if any disk can supply them. Otherwise they are computed, and the command asks first.`,
	}
	r := new(pb.ReplaceDiskRequest)
	c.Flags().StringVar(&r.Destination, "with", "", "`disk` that gets the identities; default is the one in its place")
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			r.Disk = args[0]
			r.DryRun = dryRun
			reply, err := c.ReplaceDisk(ctx, r)
			r.Initializable = reply.GetInitialized() // the real request confirms what the dry run has shown
			return reply, err
		})
}

func diskPrune(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "prune DISK [IDENTITY …] [flags]", Short: "delete the copies that no identity uses",
		Long: `Lists the unused copies on a disk, or on all disks of a storage worker, and asks. IDENTITY limits that to
names, ids or quoted patterns.
The node then hides the files of each copy, and verifies the copy in use without them. It deletes them only if that
succeeds. Otherwise it puts them back. "smeshery disk copies" shows what is left, and why.`,
	}
	r := new(pb.PruneDataRequest)
	c.Flags().BoolVar(&r.Cancel, "cancel", false, "keep the copies that have not been deleted yet")
	return nodeapi.WithChange(ui, c, 1, command.Many,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			r.Disk = args[0]
			r.Identities = args[1:]
			r.DryRun = dryRun
			reply, err := c.PruneData(ctx, r)
			r.Deletable = reply.GetDeletable() // the real request confirms what the dry run has shown
			return reply, err
		})
}

func diskForget(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "forget DISK [flags]", Short: "stop listing a disk that is gone",
		Long: `Takes a disk that is no longer mounted out of the node's lists. No file on it is changed.
The command refuses a disk that an identity uses, and asks if the disk may have labels that no other has.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			return c.ForgetDisk(ctx, &pb.ForgetDiskRequest{Disk: args[0], DryRun: dryRun})
		})
}
