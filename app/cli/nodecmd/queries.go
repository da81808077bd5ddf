package nodecmd

import (
	"context"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/farmcmd"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func nodeQueries(ui *terminal.UI) []*cobra.Command {
	queue := new(pb.GetWorkRequest)
	wallet := new(pb.ListCoinbasesRequest)
	older := new(pb.ListActionsRequest)
	overview := nodeapi.Command(ui, "status", "show what needs attention; the exit code is 1 if anything does",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Status, error) {
			return pb.NewNodeServiceClient(c).GetStatus(ctx, new(pb.GetStatusRequest))
		}, render.Status)
	work := nodeapi.Command(ui, "work", "list PoST tasks and workers",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			return pb.NewNodeServiceClient(c).GetWork(ctx, queue)
		}, render.Work)
	disks := farmcmd.ListDisks(ui, "disks")
	data := nodeapi.Command(ui, "data", "list duplicate, keyless and invalid PoST data",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(c).GetWork(ctx, queue)
			return &pb.Work{Copies: all.GetCopies(), TotalCopies: all.GetTotalCopies()}, err
		}, render.Copies)
	coinbases := nodeapi.Command(ui, "coinbases", "list coinbases with balances and rewards",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.ListCoinbasesResponse, error) {
			return pb.NewNodeServiceClient(c).ListCoinbases(ctx, wallet)
		}, render.Coinbases)
	audit := nodeapi.Command(ui, "audit", "list the actions of operators",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.ListActionsResponse, error) {
			return pb.NewActionServiceClient(c).ListActions(ctx, older)
		}, render.Actions)
	audit.Flags().Int64Var(&older.Before, "before", 0, "only actions before this `id`")
	for c, offset := range map[*cobra.Command]*uint32{
		work: &queue.Offset, data: &queue.Offset, coinbases: &wallet.Offset,
	} {
		c.Flags().Uint32Var(offset, "offset", 0, "`number` of rows to skip")
	}
	return []*cobra.Command{overview, work, disks, data, nodeForecast(ui), nodeSchedules(ui), coinbases, audit}
}

func nodeForecast(ui *terminal.UI) *cobra.Command {
	return nodeapi.Command(ui, "forecast", "show each disk's margin to the end of its cycle gaps",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(c).GetWork(ctx, new(pb.GetWorkRequest))
			return &pb.Work{Disks: all.GetDisks()}, err
		}, render.Forecast)
}

func nodeSchedules(ui *terminal.UI) *cobra.Command {
	return nodeapi.Command(ui, "schedules", "list PoET schedules with their next gaps",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Status, error) {
			s, err := pb.NewNodeServiceClient(c).GetStatus(ctx, new(pb.GetStatusRequest))
			return &pb.Status{Schedules: s.GetSchedules()}, err
		}, render.Schedules)
}
