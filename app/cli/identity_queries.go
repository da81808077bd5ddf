package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/rewards"
)

func identityList(e *env) *cobra.Command {
	filter := new(pb.ListIdentitiesRequest)
	c := nodeCallOr(e, "list [NAME]", "list identities; of a stopped node, its key files",
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.ListIdentitiesResponse, error) {
			filter.Query = args[0]
			return allIdentities(ctx, pb.NewNodeServiceClient(conn), filter)
		}, showIdentities, func(n *nodeClient, args []string) error {
			if filter.State != "" || filter.Placement != "" {
				return fmt.Errorf("%w in %s, so identities have no --state or --placement", errNoNode, *n.dir)
			}
			return listKeyFiles(n, args[0])
		})
	c.Flags().StringVar(&filter.State, "state", "", "only those in a `state`, or that need \"attention\"")
	c.Flags().StringVar(&filter.Placement, "placement", "",
		"only those with data on a storage worker or a disk of this `name`, or on WORKER:DISK")
	c.Flags().StringVar(&filter.Sort, "sort", "name",
		"`order`: name, state, units, data, weight, eligibilities, reward, lost or deadline; - before it reverses it")
	return c
}

// allIdentities joins the pages of a list.
func allIdentities(
	ctx context.Context, client pb.NodeServiceClient, r *pb.ListIdentitiesRequest,
) (*pb.ListIdentitiesResponse, error) {
	var all []*pb.Identity
	for {
		page, err := client.ListIdentities(ctx, r)
		if err != nil {
			return nil, err
		}
		all = append(all, page.Identities...)
		if r.Offset = uint32(len(all)); r.Offset >= page.Total || len(page.Identities) == 0 {
			page.Identities = all
			return page, nil
		}
	}
}

func showIdentities(w io.Writer, r *pb.ListIdentitiesResponse) {
	printRow(w, "name", "id", "state", "signing", "units", "data", "weight", "eligibilities", "rewarded", "lost",
		"last reward", "lost income", "schedule", "next deadline", "note")
	for _, i := range r.Identities {
		printRow(w, i.Name, fmt.Sprintf("%.10s", i.Id), pb.StateText(i.State), i.Signing.Text(), i.Units,
			progressText(i.Data),
			i.Weight, i.Eligibilities.GetTotal(), i.Eligibilities.GetRewarded(), i.Eligibilities.GetLost(),
			rewards.Coins(i.LastReward.GetAmount()), rewards.Rounded(pb.TotalLost(i.Income)), i.ScheduleText(),
			localTime(i.NextDeadline.GetTime()), strings.Trim(i.Note+"; "+i.Storage.GetChange(), "; "))
	}
	fmt.Fprintf(w, "identities: %d\n", r.Total)
	for _, id := range r.RefusedPostServices {
		fmt.Fprintf(w, "the post-service of %s is refused: its key file is missing here\n", id)
	}
}

func listKeyFiles(n *nodeClient, query string) error {
	if _, err := os.Stat(*n.dir); err != nil { // an empty list would look like lost keys
		return fmt.Errorf("--data-dir: %w", err)
	}
	found, err := loadKeys(*n.dir)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return err
	}
	out := new(pb.ListIdentitiesResponse)
	for _, k := range found {
		if id := k.Key.NodeID().String(); strings.Contains(k.Name, query) || strings.HasPrefix(id, query) {
			out.Identities = append(out.Identities, &pb.Identity{Name: k.Name, Id: id})
			out.Total = out.Total + 1
		}
	}
	fmt.Fprintf(n.stderr, "%v in %s; these are its key files\n", errNoNode, *n.dir)
	return n.print(out, func(w io.Writer) {
		for _, i := range out.Identities {
			printRow(w, i.Name, i.Id)
		}
	})
}

func identityInfo(e *env) *cobra.Command {
	var present uint32
	return nodeCallOr(e, "info IDENTITY", "show an identity with its history; of a stopped node, its key file",
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.IdentityHistory, error) {
			client := pb.NewNodeServiceClient(conn)
			s, err := client.GetStatus(ctx, new(pb.GetStatusRequest))
			if err != nil {
				return nil, err
			}
			present = s.Epoch
			return client.GetIdentity(ctx, &pb.GetIdentityRequest{Identity: args[0]})
		}, func(w io.Writer, h *pb.IdentityHistory) { showHistory(w, h, present) }, showKeyFile)
}

func showKeyFile(n *nodeClient, args []string) error {
	k, err := findKey(*n.dir, args[0])
	if err != nil {
		return err
	}
	i := &pb.Identity{Name: k.Name, Id: k.Key.NodeID().String()}
	return n.print(&pb.IdentityHistory{Identity: i}, func(w io.Writer) {
		fmt.Fprintf(w, "file\t%s\nid\t%s\n", filepath.Join(*n.dir, keyfile.Dir, k.Name), i.Id)
	})
}

func showHistory(w io.Writer, h *pb.IdentityHistory, present uint32) {
	fmt.Fprintf(w, "id\t%s\nstate\t%s\ncoinbase\t%s\ndata\t%s\n", h.Identity.GetId(), h.Identity.GetState(), h.Coinbase,
		h.DataLocation)
	if change := h.Identity.GetStorage().GetChange(); change != "" {
		printRow(w, "", change)
	}
	fmt.Fprintf(w, "schedule\t%s\nsigning\t%s\n", h.Identity.ScheduleText(), h.Identity.GetSigning().Text())
	if why := h.Identity.GetSigning().GetMessage(); why != "" {
		fmt.Fprintf(w, "\t%s\n", why)
	}
	showIncome(w, h.Identity.GetIncome(), present)
	steps := func(title string, all []*pb.Step) {
		fmt.Fprintf(w, "\n%s\n", title)
		for _, s := range all {
			printRow(w, "", localTime(s.Began), pb.StateText(s.Name), s.Failure)
		}
	}
	steps("setup", h.Setup)
	for _, e := range h.Epochs {
		title := epochTitle(e.Epoch, present)
		if e.Epoch <= present {
			title += fmt.Sprintf(": weight %d, rewards %s", e.Weight, rewards.Coins(e.Rewards))
		} else if e.Atx != "" {
			title += fmt.Sprintf(": weight %d", e.Weight)
		}
		steps(title, e.Steps)
	}
	showTasks(w, h.Tasks)
	showProofs(w, h.Proofs)
}
