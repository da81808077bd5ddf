package identitycmd

import (
	"context"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func identityInitialize(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{Use: "initialize IDENTITY [flags]", Short: "initialize missing PoST data"}
	c.Long = `Tells a running node to initialize missing or damaged PoST data. Without this command, the node
waits for an identity's earlier data to reappear, because its disk may just be unmounted. It also waits if it
did not generate the key, because the data may be elsewhere. Only missing labels are computed, and
postdata_metadata.json is restored from the existing ones. If a label file is corrupt, move it away first;
"smeshery post verify" finds such files. The command asks for confirmation if the identity's disk is
unavailable, because all its labels would be computed again.`
	r := new(pb.InitializeDataRequest)
	c.Flags().Uint32Var(&r.Units, "units", 0, "`number` of units, for an identity without data on this node")
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			r.Identity = args[0]
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			action, err := c.InitializeData(ctx, r)
			return action.AsChange(), err
		})
}

func identityCheckData(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "check-data [IDENTITY] [flags]", Short: "request a PoST data check",
		Long: `Recomputes a sample of the labels and compares them with the disk. "smeshery worker tasks" shows the
progress, and "smeshery status" reports any damage.` + nodeapi.SelectorsText,
	}
	r := new(pb.CheckDataRequest)
	c.Flags().Float64Var(&r.Percent, "percent", 0.001, "`percentage` of the labels to recompute")
	c.Flags().StringVar(&r.Disk, "disk", "", "check all identities on this `disk` or storage worker")
	return nodeapi.WithChange(ui, c, 0, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			if len(args) == 0 && r.Disk == "" {
				return nil, command.Usagef("missing argument, expected an IDENTITY or --disk")
			}
			if len(args) > 0 {
				r.Identity = args[0]
			}
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			action, err := c.CheckData(ctx, r)
			return action.AsChange(), err
		})
}

func identityMove(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "move IDENTITY … PLACE [flags]", Short: "move identities' PoST data to another disk or machine",
		Long: `PLACE is a storage worker, a disk name, or WORKER:DISK. Omit PLACE with --cancel. Labels are copied,
between machines if necessary. Each identity proves from its old copy until the new one is verified, so it does
not miss an epoch. "smeshery identity list" shows the progress. Nothing is deleted without --delete.` +
			nodeapi.SelectorsText,
	}
	r := new(pb.MoveIdentitiesRequest)
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	nodeapi.DeleteFlag(c.Flags(), &r.Delete)
	cancel := c.Flags().Bool("cancel", false, "cancel these identities' moves")
	return nodeapi.WithChange(ui, c, 1, command.Many,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			r.Identities = args
			if !*cancel {
				r.Identities = args[:len(args)-1]
				r.Destination = args[len(args)-1]
			}
			if len(r.Identities) == 0 || r.Destination == "" && !*cancel {
				return nil, command.Usagef("missing argument, expected an IDENTITY and a PLACE")
			}
			r.DryRun = step.DryRun
			r.Confirmation = step.Confirmation
			return c.MoveIdentities(ctx, r)
		})
}
