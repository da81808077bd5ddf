package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func (n *nodeClient) action(use, summary string, call func(context.Context, pb.ActionServiceClient, []string) (*pb.Action, error)) *cobra.Command {
	return nodeCall(n, use, summary, func(ctx context.Context, conn *grpc.ClientConn, args []string) (*pb.Action, error) {
		return call(ctx, pb.NewActionServiceClient(conn), args)
	}, func(w io.Writer, a *pb.Action) { fmt.Fprintf(w, "done: %s\n", a.Description) })
}

func (n *nodeClient) actions() []*cobra.Command {
	return append(n.dataActions(),
		n.action("start", "start smeshing", func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
			return c.StartSmeshing(ctx, new(pb.StartSmeshingRequest))
		}),
		n.action("stop", "stop smeshing; the node keeps running", func(ctx context.Context, c pb.ActionServiceClient, _ []string) (*pb.Action, error) {
			return c.StopSmeshing(ctx, new(pb.StopSmeshingRequest))
		}),
		n.action("coinbase ADDRESS [IDENTITY]", "change the coinbase of the node or of an identity", func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
			return c.SetCoinbase(ctx, &pb.SetCoinbaseRequest{Coinbase: args[0], Identity: args[1]})
		}),
		n.action("log-level LEVEL [MODULE]", "set a log level in all processes", func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
			return c.SetLogLevel(ctx, &pb.SetLogLevelRequest{Level: args[0], Module: cmp.Or(args[1], "*")})
		}),
	)
}

func (n *nodeClient) dataActions() []*cobra.Command {
	added, made, checked := new(pb.AddIdentitiesRequest), new(pb.InitializeDataRequest), new(pb.CheckDataRequest)
	add := n.action("add-identities PREFIX", "create identities PREFIX-0001.key and so on", func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
		added.Prefix = args[0]
		return c.AddIdentities(ctx, added)
	})
	add.Flags().Uint32Var(&added.Count, "count", 1, "`number` of identities, at most 100")
	add.Flags().Uint32Var(&added.Units, "units", 0, "`number` of units that post-workers make for each; default: as the node's settings say")
	add.Flags().StringVar(&added.Coinbase, "coinbase", "", "`address` for their rewards; default: the node's")
	initialize := n.action("initialize IDENTITY", "initialize PoST data that is missing", func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
		made.Identity = args[0]
		return c.InitializeData(ctx, made)
	})
	initialize.Flags().Uint32Var(&made.Units, "units", 0, "`number` of units, for an identity that has waited for a post-service so far")
	check := n.action("check-data IDENTITY", "request a check of PoST data", func(ctx context.Context, c pb.ActionServiceClient, args []string) (*pb.Action, error) {
		checked.Identity = args[0]
		return c.CheckData(ctx, checked)
	})
	check.Flags().Float64Var(&checked.Percent, "percent", 0.001, "`share` of the labels to compute again")
	return []*cobra.Command{add, initialize, check}
}
