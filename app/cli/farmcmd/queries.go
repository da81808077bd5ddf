package farmcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/contract"
)

// workQuery is a command that shows a part of the reply of GetWork.
type workQuery struct {
	name, summary string
	// part returns the fields that the command is about, which are all that its JSON has.
	part func(*pb.Work) (*pb.Work, error)
	show func(*terminal.Table, *pb.Work)
	// isPaged is set if the node returns only a page of the rows.
	isPaged bool
}

func (q workQuery) command(ui *terminal.UI) *cobra.Command {
	request := new(pb.GetWorkRequest)
	c := nodeapi.Command(ui, q.name, q.summary,
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(conn).GetWork(ctx, request)
			if err != nil {
				return nil, err
			}
			return q.part(all)
		}, q.show)
	if q.isPaged {
		c.Flags().Uint32Var(&request.Offset, "offset", 0, "`number` of rows to skip")
	}
	return liveview.Watchable(ui, c)
}

// diskFilter selects disks. Its zero value selects all.
type diskFilter struct {
	placement string
	attention bool
}

func (f *diskFilter) addFlags(c *cobra.Command) *cobra.Command {
	c.Flags().StringVar(&f.placement, "placement", "",
		"show only the disks of this storage worker, disks with this `name`, or WORKER:DISK")
	c.Flags().BoolVar(&f.attention, "attention", false, "show only disks that are faulty, too slow or drained")
	return c
}

// apply fails for a placement without any disk, which would look like a machine that needs no attention.
func (f *diskFilter) apply(all []*pb.Disk) ([]*pb.Disk, error) {
	placed := slices.DeleteFunc(all, func(d *pb.Disk) bool {
		place := contract.Place{Worker: cmp.Or(d.StorageWorker, contract.SoleProcess), Disk: d.Name}
		return !place.Matches(f.placement)
	})
	if len(placed) == 0 && f.placement != "" {
		return nil, fmt.Errorf(`--placement %q matches no disk; see "smeshery disk list"`, f.placement)
	}
	return slices.DeleteFunc(placed, func(d *pb.Disk) bool { return f.attention && !render.NeedsAttention(d) }), nil
}

func diskList(ui *terminal.UI) *cobra.Command {
	var filter diskFilter
	return filter.addFlags(workQuery{
		name: "list", summary: "list the storage workers' disks", show: render.Disks,
		part: func(all *pb.Work) (*pb.Work, error) {
			disks, err := filter.apply(all.Disks)
			return &pb.Work{Disks: disks, LabelsToInitialize: all.LabelsToInitialize}, err
		},
	}.command(ui))
}

func diskCopies(ui *terminal.UI) *cobra.Command {
	return workQuery{
		name: "copies", summary: "list duplicate, keyless and invalid PoST data", show: render.Copies, isPaged: true,
		part: func(all *pb.Work) (*pb.Work, error) {
			return &pb.Work{Copies: all.Copies, TotalCopies: all.TotalCopies}, nil
		},
	}.command(ui)
}

func diskForecast(ui *terminal.UI) *cobra.Command {
	var filter diskFilter
	return filter.addFlags(workQuery{
		name: "forecast", summary: "show how much time each disk has to spare in its cycle gaps", show: render.Forecast,
		part: func(all *pb.Work) (*pb.Work, error) {
			disks, err := filter.apply(all.Disks)
			return &pb.Work{Disks: disks}, err
		},
	}.command(ui))
}

func workerTasks(ui *terminal.UI) *cobra.Command {
	return workQuery{
		name: "tasks", summary: "list running, queued and finished PoST tasks", show: render.Work, isPaged: true,
		part: func(all *pb.Work) (*pb.Work, error) { return all, nil },
	}.command(ui)
}

func workerList(ui *terminal.UI) *cobra.Command {
	return liveview.Watchable(ui, nodeapi.Command(ui, "list", "list workers and revoked servers",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.ListWorkersResponse, error) {
			return pb.NewActionServiceClient(conn).ListWorkers(ctx, new(pb.ListWorkersRequest))
		}, render.Workers))
}
