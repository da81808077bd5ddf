package identitycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fvbommel/sortorder"
	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/tags"
)

func identityList(ui *terminal.UI) *cobra.Command {
	filter := new(pb.ListIdentitiesRequest)
	c := nodeapi.CommandOrStopped(ui, "list [IDENTITY …]", "list identities, or a stopped node's key files",
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.ListIdentitiesResponse, error) {
			if len(args) == 1 {
				filter.Query = args[0]
			} else {
				filter.Identities = args
			}
			return allIdentities(ctx, pb.NewNodeServiceClient(conn), filter)
		}, render.Identities, func(n *nodeapi.Client, args []string) error {
			if filter.State != "" || filter.Placement != "" {
				return fmt.Errorf("%w in %s, so identities have no --state or --placement", nodeapi.ErrNoNode, *n.Dir)
			}
			if slices.ContainsFunc(args, tags.IsSelector) {
				return fmt.Errorf("%w in %s, and key files have no tags", nodeapi.ErrNoNode, *n.Dir)
			}
			return listKeyFiles(n, args)
		})
	c.Flags().StringVar(&filter.State, "state", "",
		"show only identities in this `state`, or those that need \"attention\"")
	c.Flags().StringVar(&filter.Placement, "placement", "",
		"show only identities with data on the storage worker or disk with this `name`, or on WORKER:DISK")
	c.Flags().StringVar(&filter.Sort, "sort", "name",
		"sort `order`: name, state, units, data, weight, eligibilities, reward, lost or deadline; prefix - to reverse")
	c.Long = `Lists the identities of a running node, or the key files of a stopped node. A single IDENTITY can also
be part of a name. All commands accept ids as they are printed here.` + nodeapi.SelectorsText
	return liveview.Watchable(ui, c)
}

// allIdentities reads a list again if its order has changed between two pages. It then has some identities twice, and
// lacks others.
func allIdentities(
	ctx context.Context, client pb.NodeServiceClient, r *pb.ListIdentitiesRequest,
) (*pb.ListIdentitiesResponse, error) {
	const attempts = 5
	for range attempts {
		list, err := joinPages(ctx, client, r)
		if err != nil {
			return nil, err
		}
		distinct := make(map[string]bool, len(list.Identities))
		for _, identity := range list.Identities {
			distinct[identity.Id] = true
		}
		if len(distinct) == len(list.Identities) {
			return list, nil
		}
	}
	return nil, errors.New("the list is changing faster than it can be read; sort it by name, or filter it")
}

func joinPages(
	ctx context.Context, client pb.NodeServiceClient, r *pb.ListIdentitiesRequest,
) (*pb.ListIdentitiesResponse, error) {
	var all []*pb.Identity
	r.Offset = 0
	for {
		page, err := client.ListIdentities(ctx, r)
		if err != nil {
			return nil, err
		}
		all = append(all, page.Identities...)
		r.Offset = uint32(len(all))
		if r.Offset >= page.Total || len(page.Identities) == 0 {
			page.Identities = all
			return page, nil
		}
	}
}

// isListed reports whether the arguments of identity list select a key file.
func isListed(k keyfile.Identity, args []string) bool {
	if len(args) == 1 && (strings.HasPrefix(k.Key.NodeID().String(), args[0]) || strings.Contains(k.Name, args[0])) {
		return true
	}
	return len(args) == 0 || slices.ContainsFunc(args, func(text string) bool {
		return hasID(k, text) || keyfile.Patterns{text, text + ".key"}.Match(k.Name)
	})
}

func listKeyFiles(n *nodeapi.Client, args []string) error {
	if _, err := os.Stat(*n.Dir); errors.Is(err, fs.ErrNotExist) { // an empty list would look like lost keys
		return fmt.Errorf("the data directory %s does not exist; specify the node with --data-dir or --api", *n.Dir)
	}
	found, err := loadKeys(*n.Dir)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return err
	}
	out := new(pb.ListIdentitiesResponse)
	for _, k := range found {
		if isListed(k, args) {
			out.Identities = append(out.Identities, &pb.Identity{Name: k.Name, Id: k.Key.NodeID().String()})
			out.Total++
		}
	}
	slices.SortFunc(out.Identities, func(a, b *pb.Identity) int { return sortorder.NaturalCompare(a.Name, b.Name) })
	fmt.Fprintf(n.Stderr, "%v in %s; these are its key files\n", nodeapi.ErrNoNode, *n.Dir)
	return n.Print(out, func(t *terminal.Table) {
		for _, i := range out.Identities {
			id := i.Id
			if t.IsFitted() {
				id = render.ShortID(id)
			}
			terminal.Row(t, i.Name, id)
		}
	})
}

func identityInfo(ui *terminal.UI) *cobra.Command {
	var present uint32
	c := nodeapi.CommandOrStopped(ui, "info IDENTITY",
		"show an identity and its history, or its key file if the node is stopped",
		func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.IdentityHistory, error) {
			client := pb.NewNodeServiceClient(conn)
			s, err := client.GetStatus(ctx, new(pb.GetStatusRequest))
			if err != nil {
				return nil, err
			}
			present = s.Epoch
			return client.GetIdentity(ctx, &pb.GetIdentityRequest{Identity: args[0]})
		}, func(t *terminal.Table, h *pb.IdentityHistory) { render.History(t, h, present) }, showKeyFile)
	return liveview.Watchable(ui, c)
}

func showKeyFile(n *nodeapi.Client, args []string) error {
	k, err := findKey(*n.Dir, args[0])
	if err != nil {
		return err
	}
	i := &pb.Identity{Name: k.Name, Id: k.Key.NodeID().String()}
	return n.Print(&pb.IdentityHistory{Identity: i}, func(t *terminal.Table) {
		dir := filepath.Join(*n.Dir, keyfile.Dir)
		fmt.Fprintf(t, "file\t%s\nid\t%s\n", filepath.Join(dir, keyfile.FileOf(dir, k.Name)), i.Id)
	})
}
