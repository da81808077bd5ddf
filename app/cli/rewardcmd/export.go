package rewardcmd

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const exportText = `Prints one CSV row per reward, oldest first: UTC time, layer, epoch, identity, coinbase,
amount in SMH, and the amount excluding fees. With -o json, each reward is a line of JSON with amounts in
smidge.

The export covers all of the node's current and former identities. IDENTITY filters them by name, id or quoted
pattern.

Only final layers are exported, which is normally all but the last two. The command fails if a layer up to --to
is not final yet, or if --from is before the checkpoint that the node started from. Without --to, it fails if
the node is not synced or finality is delayed.

A POINT is a UTC day such as 2027-01-31, a time such as 2027-01-31T12:00:00+01:00, epoch:12 or layer:4000. The
range is inclusive, so --to with a day includes that whole day.`

// export has the flags of reward export.
type export struct {
	client   *nodeapi.Client
	coinbase string
	from, to point
}

func rewardExport(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{Use: "export [IDENTITY …] [flags]", Short: "print each reward as CSV", Long: exportText}
	set := c.Flags()
	e := &export{client: nodeapi.ClientFor(ui, c)}
	set.BoolVar(&e.client.AsJSON, "json", false, "print each reward as a line of JSON")
	set.StringVar(&e.coinbase, "coinbase", "",
		"export all rewards for this `address`, including those earned by other nodes")
	set.Func("from", "start `POINT`; default is the beginning of the node's history", e.from.parse)
	set.Func("to", "end `POINT`; default is the last final layer", e.to.parse)
	return command.WithArgs(c, 0, command.Many, func(ctx context.Context, identities []string) error {
		if e.coinbase != "" && len(identities) > 0 {
			return command.Usagef("expected either identities or --coinbase")
		}
		return e.client.Stream(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
			return e.run(ctx, pb.NewNodeServiceClient(conn), identities)
		})
	})
}

func (e *export) run(ctx context.Context, node pb.NodeServiceClient, identities []string) error {
	now, err := node.GetStatus(ctx, new(pb.GetStatusRequest))
	if err != nil {
		return err
	}
	request := &pb.ExportRewardsRequest{Identities: identities, Coinbase: e.coinbase}
	if request.FromLayer, request.ToLayer, err = layersBetween(e.from, e.to, now.Clock); err != nil {
		return err
	}
	stream, err := node.ExportRewards(ctx, request)
	if err != nil {
		return err
	}
	return e.print(stream)
}

// print writes each page when it arrives. The header waits for the first page, so that a refusal prints nothing.
func (e *export) print(stream grpc.ServerStreamingClient[pb.PaidRewards]) error {
	for isFirst := true; ; isFirst = false {
		page, err := stream.Recv()
		ended := errors.Is(err, io.EOF)
		switch failed := err != nil && !ended; {
		case failed && isFirst:
			return err
		case failed:
			return fmt.Errorf("the export is incomplete: %s", status.Convert(err).Message())
		}
		if err := e.printPage(page.GetRewards(), isFirst); err != nil || ended {
			return err
		}
	}
}

func (e *export) printPage(rewards []*pb.PaidReward, isFirst bool) error {
	if e.client.AsJSON {
		var lines []byte
		for _, reward := range rewards {
			lines = fmt.Appendln(lines, protojson.MarshalOptions{EmitDefaultValues: true}.Format(reward))
		}
		_, err := e.client.Stdout.Write(lines)
		return err
	}
	var rows [][]string
	if isFirst {
		rows = append(rows, pb.RewardColumns())
	}
	for _, reward := range rewards {
		rows = append(rows, reward.Cells())
	}
	return csv.NewWriter(e.client.Stdout).WriteAll(rows)
}
