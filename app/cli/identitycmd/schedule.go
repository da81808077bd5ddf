package identitycmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/schedule"
)

func identitySchedule(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "schedule SCHEDULE IDENTITY … [flags]", Short: "change identities' PoET schedule",
		Long: `Tells a running node to register identities with another schedule's PoETs. SCHEDULE is a name
from "smeshery node schedules", auto to spread each disk across the schedules, or - for the node's default.

Each identity finishes its pending ATX first. If the change may cost an epoch, as a change to an earlier phase
does, the command asks for confirmation.` + nodeapi.SelectorsText,
	}
	client := nodeapi.ClientFor(ui, c)
	c.Flags().BoolVar(&client.AsJSON, "json", false, "print the response as JSON")
	dryRun := c.Flags().Bool("dry-run", false, "only show what the change would do")
	yes := c.Flags().Bool("yes", false, "accept losing an epoch without prompting")
	return command.WithArgs(c, 2, command.Many, func(ctx context.Context, args []string) error {
		request := &pb.SetScheduleRequest{Identities: args[1:]}
		if args[0] != schedule.Unset {
			request.Schedule = args[0]
		}
		reply, err := setSchedule(ctx, client, request, *dryRun, *yes)
		if err != nil {
			return err
		}
		return client.Print(reply, func(w *terminal.Table) { showScheduleChanges(w, reply) })
	})
}

// setSchedule first asks the node what the change would do. Unless that is all that was requested, it then makes the
// change, after a confirmation if it may cost an epoch.
func setSchedule(
	ctx context.Context, client *nodeapi.Client, request *pb.SetScheduleRequest, dryRun, yes bool,
) (*pb.SetScheduleResponse, error) {
	request.DryRun = true
	preview, err := nodeapi.Act(ctx, client, pb.ActionServiceClient.SetSchedule, request)
	if err != nil || dryRun {
		return preview, err
	}
	if request.AcceptLostEpoch, err = confirmCost(client.UI, yes, preview); err != nil {
		return nil, err
	}
	request.DryRun = false
	return nodeapi.Act(ctx, client, pb.ActionServiceClient.SetSchedule, request)
}

// confirmCost asks if a dry run has found changes that are not free, and reports whether it has.
func confirmCost(ui *terminal.UI, yes bool, dryRun *pb.SetScheduleResponse) (costly bool, err error) {
	var lines []string
	for _, c := range dryRun.Changes {
		if c.Cost != pb.ScheduleCost_SCHEDULE_COST_FREE {
			lines = append(lines, changeText(c))
		}
	}
	if len(lines) == 0 {
		return false, nil
	}
	return true, ui.Confirm(yes, strings.Join(lines, "\n"))
}

// namedIdentities is how many identities of a change are named.
const namedIdentities = 3

func changeText(c *pb.ScheduleChange) string {
	who := strings.Join(c.Identities[:min(len(c.Identities), namedIdentities)], ", ")
	if more := len(c.Identities) - namedIdentities; more > 0 {
		who += fmt.Sprintf(" and %d more", more)
	}
	var cost string
	switch c.Cost {
	case pb.ScheduleCost_SCHEDULE_COST_TIGHT:
		cost = "costs an epoch unless the pending ATX is published before registration closes"
	case pb.ScheduleCost_SCHEDULE_COST_LOSES_EPOCH:
		cost = fmt.Sprintf("costs an epoch: no rewards in epoch %d", c.PublishEpoch)
	default:
		cost = "costs no epoch"
	}
	return fmt.Sprintf("%s: from %s to %s %s. Registration for the epoch %d ATX closes at %s.",
		who, c.From, c.To, cost, c.PublishEpoch, render.Time(c.RegistrationCloses))
}

func showScheduleChanges(w *terminal.Table, r *pb.SetScheduleResponse) {
	for _, c := range r.Changes {
		terminal.Row(w, changeText(c))
	}
	if len(r.Changes) == 0 {
		fmt.Fprintln(w, "No identity's schedule changes now.")
	}
	for _, text := range r.Warnings {
		terminal.Row(w, "warning: "+text)
	}
	render.Outcome(w, r.Action)
}
