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
	r := new(pb.InitializeDataRequest)
	c := nodeapi.ActionCommand(ui, "initialize IDENTITY", "initialize PoST data that is missing",
		func(ctx context.Context, client pb.ActionServiceClient, args []string) (*pb.Action, error) {
			r.Identity = args[0]
			return client.InitializeData(ctx, r)
		})
	c.Long = `Has a running node initialize missing or damaged PoST data. Without this command a node waits
for data that an identity had before, since its disk may not be mounted. It also waits for a key
that it has not generated, whose data may be elsewhere. Only missing labels are computed;
postdata_metadata.json is restored from existing ones. Move a corrupt label file away first;
"smeshery post verify" finds it.`
	c.Flags().Uint32Var(&r.Units, "units", 0, "`number` of units, for an identity without data on this node")
	return c
}

func identityCheckData(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "check-data [IDENTITY] [flags]", Short: "request a check of PoST data",
		Long: `Has a sample of the labels computed again, and compared with the disk.
IDENTITY is a name, an id, or a quoted pattern such as 'rack7-*'.
"smeshery worker tasks" shows the progress, and "smeshery status" any damage.`,
	}
	r := new(pb.CheckDataRequest)
	c.Flags().Float64Var(&r.Percent, "percent", 0.001, "`share` of the labels to compute again")
	c.Flags().StringVar(&r.Disk, "disk", "", "check all identities on this `disk` or storage worker")
	return nodeapi.WithChange(ui, c, 0, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			if len(args) == 0 && r.Disk == "" {
				return nil, command.Usagef("missing argument, expected an IDENTITY or --disk")
			}
			if len(args) > 0 {
				r.Identity = args[0]
			}
			r.DryRun = dryRun
			action, err := c.CheckData(ctx, r)
			if dryRun {
				return &pb.Change{Effects: []string{action.GetDescription()}}, err
			}
			return &pb.Change{Action: action}, err
		})
}

func identityMove(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "move IDENTITY … PLACE [flags]", Short: "move the PoST data of identities to another disk or machine",
		Long: `IDENTITY is a name, an id, or a quoted pattern such as 'rack7-*'. PLACE is a storage worker, the name of
disks, or WORKER:DISK. With --cancel, leave out PLACE.
The labels are copied, also between machines. Each identity proves from its old copy until the new one is verified, and
loses no epoch. "smeshery identity list" shows the progress. Nothing is deleted without --delete.`,
	}
	r := new(pb.MoveIdentitiesRequest)
	nodeapi.RateFlag(c.Flags(), &r.Rate)
	nodeapi.DeleteFlag(c.Flags(), &r.Delete)
	cancel := c.Flags().Bool("cancel", false, "end the moves of these identities")
	return nodeapi.WithChange(ui, c, 1, command.Many,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			r.Identities = args
			if !*cancel {
				r.Identities = args[:len(args)-1]
				r.Destination = args[len(args)-1]
			}
			if len(r.Identities) == 0 {
				return nil, command.Usagef("missing argument, expected an IDENTITY and a PLACE")
			}
			r.DryRun = dryRun
			reply, err := c.MoveIdentities(ctx, r)
			r.Deletable = reply.GetDeletable() // the real request confirms what the dry run has shown
			r.Initializable = reply.GetInitialized()
			return reply, err
		})
}
