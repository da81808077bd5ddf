package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Status writes the overview of a node, and then its problems.
func Status(t *terminal.Table, status *pb.Status) {
	Overview(t, status)
	fmt.Fprintln(t)
	Findings(t, status.Problems, status.Notices)
}

// Overview writes where a node is, and what it earns.
func Overview(w io.Writer, status *pb.Status) {
	position := fmt.Sprintf("epoch %d, layer %d", status.Epoch, status.Layer)
	hasApplied := status.AppliedLayer <= status.Layer // the state begins at the last layer before the first ballots
	if hasApplied && status.HasValues(pb.PartLayers) {
		position += fmt.Sprint(", applied ", status.AppliedLayer)
	}
	if genesis := status.Clock.GetGenesis(); status.Time.AsTime().Before(genesis.AsTime()) {
		position = "begins at " + Time(genesis)
	}
	terminal.Row(w, "network", status.Network+", "+position)
	if status.UnknownPart(pb.PartPeers) == nil {
		fmt.Fprintf(w, "synced\t%t, %s\n", status.Synced, english.Plural(int(status.Peers), "peer", ""))
	}
	if status.Sync != nil {
		terminal.Row(w, "", status.Sync.Text(status.Time.AsTime()))
	}
	if hasApplied && status.HasValues(pb.PartLayers) {
		showFinal(w, status)
	}
	if status.TrustedLayer != "" { // it is not wrapped, because it is there to be copied
		fmt.Fprintf(w, "trusted-layer\t%s\n", status.TrustedLayer)
	}
	if status.HasValues(pb.PartFarm) {
		showFarm(w, status)
	}
	showUnknown(w, status.Unknown)
	for _, service := range status.Services {
		if service.UnavailableSince != nil {
			fmt.Fprintf(w, "unavailable\t%s, since %s\n", service.Name, Time(service.UnavailableSince))
		}
	}
}

func showFinal(w io.Writer, status *pb.Status) {
	if status.SilentWeight != nil {
		terminal.Row(w, "final", fmt.Sprintf("layer %d; %s", status.FinalLayer, status.SilentWeight.Text()))
	} else if status.FinalLayer > 0 {
		terminal.Row(w, "final", fmt.Sprint("layer ", status.FinalLayer))
	}
}

func showFarm(w io.Writer, status *pb.Status) {
	if status.Totals.GetIdentities() == 0 { // Smeshing only says that no operator has stopped it
		terminal.Row(w, "smeshing", "false, no identities")
	} else if to := status.Destinations; to != nil && to.CoinbaseSource == "" {
		fmt.Fprintf(w, "smeshing\t%t\n", status.Smeshing)
	} else if status.HasValues(pb.PartSettings) {
		fmt.Fprintf(w, "smeshing\t%t, for %s\n", status.Smeshing, status.Coinbase)
	}
	Destinations(status, func(title, text string) { fmt.Fprintf(w, "%s\t%s\n", title, text) })
	fmt.Fprintf(w, "next\t%s at %s\n", status.NextDeadline.GetName(), Time(status.NextDeadline.GetTime()))
	for _, c := range status.Totals.GetStates() {
		fmt.Fprintf(w, "identities\t%d %s\n", c.Identities, c.State.Text())
	}
	if e := status.Totals.GetEligibilities(); e.GetTotal() > 0 {
		terminal.Row(w, "eligibilities", e.Text()+" in this epoch")
	}
	showBackup(w, status.Backup)
	showIncome(w, status.Income, status.Epoch)
	for _, p := range status.Poets {
		terminal.Row(w, "PoET", p.Poet+": "+p.Text())
	}
	showReboot(w, status)
}

// showUnknown writes a row for each part. Parts with the same reason have it once, below the last of them.
func showUnknown(w io.Writer, all []*pb.Unknown) {
	for i, unknown := range all {
		text := unknown.Part
		if unknown.Read != nil {
			text += "; the values are from " + Time(unknown.Read)
		}
		terminal.Row(w, "unknown", text)
		if i == len(all)-1 || all[i+1].Reason != unknown.Reason {
			terminal.Row(w, "", unknown.Reason)
		}
	}
}

func showBackup(w io.Writer, backup *pb.Backup) {
	if backup.GetTime() != nil {
		fmt.Fprintf(w, "backup\t%d of %d keys, at %s\n", backup.Keys, backup.Keys+backup.MissingKeys, Time(backup.Time))
	}
	if backup.GetError() != "" {
		terminal.Row(w, "backup", "failed: "+backup.Error)
	}
}

func showIncome(w io.Writer, all []*pb.Income, current uint32) {
	for _, i := range all {
		if i.Expected+i.Lost > 0 {
			terminal.Row(w, epochTitle(i.Epoch, current), i.Text())
		}
	}
}

// Schedules writes a row for each PoET schedule.
func Schedules(t *terminal.Table, s *pb.Status) {
	list := t.List("name", "identities", wide("phase shift"), wide("cycle gap"), wide("grace period"), "gap opens",
		"gap closes", wide("PoETs"))
	for _, c := range s.Schedules {
		poets := strings.Join(c.Poets, ", ")
		list.Row(c.Name, c.Identities, c.PhaseShift.AsDuration(), c.CycleGap.AsDuration(), c.GracePeriod.AsDuration(),
			Time(c.NextGap.GetOpens()), Time(c.NextGap.GetCloses()), poets)
		list.Remark(poets)
	}
}

// Coinbases writes a row for each coinbase. An address leaves room for only one amount.
func Coinbases(t *terminal.Table, r *pb.ListCoinbasesResponse) {
	list := t.List("address", "balance", wide("this epoch"), wide("last 24 epochs"))
	for _, c := range r.Coinbases {
		thisEpoch := amount(t, c.EpochRewards)
		recent := amount(t, c.RecentRewards)
		list.Row(c.Address, amount(t, c.Balance), thisEpoch, recent)
		list.Remark(fmt.Sprintf("earned %s in this epoch, and %s in the last 24 epochs", thisEpoch, recent))
	}
	showPage(t, "coinbases", len(r.Coinbases), r.Total)
}
