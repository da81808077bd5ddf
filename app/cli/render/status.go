package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Status writes the overview of a node, and then its problems.
func Status(w io.Writer, status *pb.Status) {
	position := fmt.Sprintf("epoch %d, layer %d", status.Epoch, status.Layer)
	if status.AppliedLayer <= status.Layer { // the state begins at the last layer before the first ballots
		position += fmt.Sprint(", applied ", status.AppliedLayer)
	}
	if genesis := status.Clock.GetGenesis(); status.Time.AsTime().Before(genesis.AsTime()) {
		position = "begins at " + Time(genesis)
	}
	fmt.Fprintf(w, "network\t%s, %s\nsynced\t%t, %d peers\n", status.Network, position, status.Synced, status.Peers)
	if status.Sync != nil {
		terminal.Row(w, "", status.Sync.Text(status.Time.AsTime()))
	}
	if status.Totals.GetIdentities() == 0 { // Smeshing only says that no operator has stopped it
		terminal.Row(w, "smeshing", "false, no identities")
	} else {
		fmt.Fprintf(w, "smeshing\t%t, for %s\n", status.Smeshing, status.Coinbase)
	}
	fmt.Fprintf(w, "next\t%s at %s\n", status.NextDeadline.GetName(), Time(status.NextDeadline.GetTime()))
	for _, c := range status.Totals.GetStates() {
		fmt.Fprintf(w, "identities\t%d %s\n", c.Identities, c.State.Text())
	}
	if e := status.Totals.GetEligibilities(); e.GetTotal() > 0 {
		terminal.Row(w, "eligibilities", e.Text()+" in this epoch")
	}
	showIncome(w, status.Income, status.Epoch)
	for _, p := range status.Poets {
		terminal.Row(w, "PoET", p.Poet+": "+p.Text())
	}
	for _, service := range status.Services {
		if service.UnavailableSince != nil {
			fmt.Fprintf(w, "unavailable\t%s, since %s\n", service.Name, Time(service.UnavailableSince))
		}
	}
	if len(status.Problems) == 0 {
		fmt.Fprintln(w, "\nall is well")
	}
	for _, p := range status.Problems {
		fmt.Fprintln(w)
		severity := "warning"
		if p.Critical {
			severity = "critical"
		}
		terminal.Row(w, severity, p.Summary)
		terminal.Row(w, "", cmp.Or(p.Detail, p.Meaning))
		terminal.Row(w, "to do", p.Resolution)
	}
}

func showIncome(w io.Writer, all []*pb.Income, present uint32) {
	for _, i := range all {
		if i.Expected+i.Lost > 0 {
			terminal.Row(w, epochTitle(i.Epoch, present), i.Text())
		}
	}
}

// Schedules writes a row for each PoET schedule.
func Schedules(w io.Writer, s *pb.Status) {
	terminal.Row(w, "name", "identities", "phase shift", "cycle gap", "grace period", "gap opens", "gap closes",
		"PoETs")
	for _, c := range s.Schedules {
		terminal.Row(w, c.Name, c.Identities, c.PhaseShift.AsDuration(), c.CycleGap.AsDuration(),
			c.GracePeriod.AsDuration(), Time(c.NextGap.GetOpens()), Time(c.NextGap.GetCloses()),
			strings.Join(c.Poets, ", "))
	}
}

// Coinbases writes a row for each coinbase.
func Coinbases(w io.Writer, r *pb.ListCoinbasesResponse) {
	terminal.Row(w, "address", "balance", "this epoch", "last 24 epochs")
	for _, c := range r.Coinbases {
		terminal.Row(w, c.Address, rewards.Coins(c.Balance), rewards.Coins(c.EpochRewards),
			rewards.Coins(c.RecentRewards))
	}
	fmt.Fprintf(w, "coinbases: %d of %d\n", len(r.Coinbases), r.Total)
}
