package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/rewards"
)

func nodeQueries(e *env) []*cobra.Command {
	queue := new(pb.GetWorkRequest)
	wallet := new(pb.ListCoinbasesRequest)
	older := new(pb.ListActionsRequest)
	overview := nodeCall(e, "status", "show what needs attention; the exit code is 1 if anything does",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Status, error) {
			return pb.NewNodeServiceClient(c).GetStatus(ctx, new(pb.GetStatusRequest))
		}, showStatus)
	work := nodeCall(e, "work", "list PoST tasks and workers",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			return pb.NewNodeServiceClient(c).GetWork(ctx, queue)
		}, showWork)
	disks := nodeCall(e, "disks", "list the disks of storage workers",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(c).GetWork(ctx, new(pb.GetWorkRequest))
			return &pb.Work{Disks: all.GetDisks(), LabelsToInitialize: all.GetLabelsToInitialize()}, err
		}, showDisks)
	data := nodeCall(e, "data", "list duplicate, keyless and invalid PoST data",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(c).GetWork(ctx, queue)
			return &pb.Work{Copies: all.GetCopies(), TotalCopies: all.GetTotalCopies()}, err
		}, showCopies)
	coinbases := nodeCall(e, "coinbases", "list coinbases with balances and rewards",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.ListCoinbasesResponse, error) {
			return pb.NewNodeServiceClient(c).ListCoinbases(ctx, wallet)
		}, showCoinbases)
	audit := nodeCall(e, "audit", "list the actions of operators",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.ListActionsResponse, error) {
			return pb.NewActionServiceClient(c).ListActions(ctx, older)
		}, showActions)
	audit.Flags().Int64Var(&older.Before, "before", 0, "only actions before this `id`")
	for c, offset := range map[*cobra.Command]*uint32{
		work: &queue.Offset, data: &queue.Offset, coinbases: &wallet.Offset,
	} {
		c.Flags().Uint32Var(offset, "offset", 0, "`number` of rows to skip")
	}
	return []*cobra.Command{overview, work, disks, data, nodeForecast(e), nodeSchedules(e), coinbases, audit}
}

func localTime(t *timestamppb.Timestamp) string {
	if t == nil {
		return "-"
	}
	return t.AsTime().Local().Format(time.DateTime)
}

// printRow replaces control characters: notes can have texts of other machines.
func printRow(w io.Writer, cells ...any) {
	fmt.Fprintln(w, strings.Join(store.Column(cells, func(c *any) string {
		return strings.Join(strings.FieldsFunc(fmt.Sprint(*c), unicode.IsControl), " ")
	}), "\t"))
}

func progressText(p *pb.Progress) string {
	return fmt.Sprintf("%d%%", 100*p.GetDone()/max(1, p.GetTotal()))
}

func showStatus(w io.Writer, s *pb.Status) {
	position := fmt.Sprintf("epoch %d, layer %d", s.Epoch, s.Layer)
	if s.AppliedLayer <= s.Layer { // the state begins at the last layer before the first ballots
		position += fmt.Sprint(", applied ", s.AppliedLayer)
	}
	if genesis := s.Clock.GetGenesis(); s.Time.AsTime().Before(genesis.AsTime()) {
		position = "begins at " + localTime(genesis)
	}
	fmt.Fprintf(w, "network\t%s, %s\nsynced\t%t, %d peers\n", s.Network, position, s.Synced, s.Peers)
	if s.Sync != nil {
		printRow(w, "", s.Sync.Text(s.Time.AsTime()))
	}
	if s.Totals.GetIdentities() == 0 { // Smeshing only says that no operator has stopped it
		printRow(w, "smeshing", "false, no identities")
	} else {
		fmt.Fprintf(w, "smeshing\t%t, for %s\n", s.Smeshing, s.Coinbase)
	}
	fmt.Fprintf(w, "next\t%s at %s\n", s.NextDeadline.GetName(), localTime(s.NextDeadline.GetTime()))
	for _, c := range s.Totals.GetStates() {
		fmt.Fprintf(w, "identities\t%d %s\n", c.Identities, pb.StateText(c.State))
	}
	if e := s.Totals.GetEligibilities(); e.GetTotal() > 0 {
		printRow(w, "eligibilities", e.Text()+" in this epoch")
	}
	showIncome(w, s.Income, s.Epoch)
	for _, p := range s.Poets {
		printRow(w, "PoET", p.Poet+": "+p.Text())
	}
	for _, service := range s.Services {
		if service.UnavailableSince != nil {
			fmt.Fprintf(w, "unavailable\t%s, since %s\n", service.Name, localTime(service.UnavailableSince))
		}
	}
	if len(s.Problems) == 0 {
		fmt.Fprintln(w, "\nall is well")
	}
	for _, p := range s.Problems {
		fmt.Fprintln(w)
		printRow(w, [...]string{"warning", "critical"}[bit(p.Critical)], p.Summary)
		printRow(w, "", cmp.Or(p.Detail, p.Meaning))
		printRow(w, "to do", p.Resolution)
	}
}

// epochTitle marks an epoch that has not begun, whose zeros are no results.
func epochTitle(epoch, present uint32) string {
	if epoch > present {
		return fmt.Sprintf("epoch %d (not begun)", epoch)
	}
	return fmt.Sprint("epoch ", epoch)
}

func showIncome(w io.Writer, all []*pb.Income, present uint32) {
	for _, i := range all {
		if i.Expected+i.Lost > 0 {
			printRow(w, epochTitle(i.Epoch, present), i.Text())
		}
	}
}

func showTasks(w io.Writer, all []*pb.Task) {
	fmt.Fprintln(w)
	printRow(w, "task", "identity", "state", "progress", "ends", "deadline", "late", "error")
	for _, t := range all {
		printRow(w, t.Kind, t.IdentityName, strings.TrimSuffix(t.State+" for "+t.WaitsFor, " for "),
			progressText(t.Progress),
			localTime(cmp.Or(t.Ended, t.Progress.GetEta())), localTime(t.Deadline), t.Late, t.Error)
	}
}

func showWork(w io.Writer, r *pb.Work) {
	fmt.Fprintf(w, "%d running, %d waiting, %d will be late\n\n", r.Running, r.Waiting, r.Late)
	printRow(w, "worker", "place", "devices", "tasks", "lost since")
	for _, k := range r.Workers {
		printRow(w, k.Name, k.Place, strings.Join(k.Devices, ", "), k.Running, localTime(k.UnavailableSince))
	}
	showTasks(w, slices.Concat(r.Queue, r.Ended))
}

func showDisks(w io.Writer, r *pb.Work) {
	printRow(w, "disk", "device", "size", "free", "room", "identities", "data", "state")
	for _, d := range r.Disks {
		state := [...]string{"available", "read-only"}[bit(d.ReadOnly)]
		if d.Warning != "" {
			state += "; " + d.Warning
		}
		state = cmp.Or(d.Error, state)
		if d.UnusedBytes > 0 {
			state += fmt.Sprintf(`; %s not in use, see "node data"`, humanize.IBytes(d.UnusedBytes))
		}
		if d.Drain != nil {
			state = drainText(d) + "; " + state
		}
		printRow(w, d.Place, d.Device, humanize.IBytes(d.Size), humanize.IBytes(d.Free), humanize.IBytes(d.Room),
			d.Identities, humanize.IBytes(d.Bytes), state)
	}
	fmt.Fprintf(w, "%s wait to be initialized\n", humanize.IBytes(r.LabelsToInitialize*post.LabelSize))
}

func showCopies(w io.Writer, r *pb.Work) {
	printRow(w, "disk", "identity", "state", "labels", "verified", "directory", "note")
	for _, c := range r.Copies {
		printRow(w, c.Place, cmp.Or(c.IdentityName, fmt.Sprintf("%.10s", c.Identity)), c.State,
			humanize.IBytes(c.Bytes), localTime(c.Verified), c.Directory, c.Note)
	}
	fmt.Fprintf(w, "directories that are not in use, or damaged: %d of %d\n", len(r.Copies), r.TotalCopies)
}

func showCoinbases(w io.Writer, r *pb.ListCoinbasesResponse) {
	printRow(w, "address", "balance", "this epoch", "last 24 epochs")
	for _, c := range r.Coinbases {
		printRow(w, c.Address, rewards.Coins(c.Balance), rewards.Coins(c.EpochRewards), rewards.Coins(c.RecentRewards))
	}
	fmt.Fprintf(w, "coinbases: %d of %d\n", len(r.Coinbases), r.Total)
}

func showActions(w io.Writer, r *pb.ListActionsResponse) {
	printRow(w, "id", "time", "actor", "action", "result")
	for _, a := range r.Actions {
		printRow(w, a.Id, localTime(a.Time), a.Actor, a.Description,
			cmp.Or(a.Error, [...]string{"unknown", "done"}[bit(a.Ended)]))
	}
}
