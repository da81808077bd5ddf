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

const exportText = `Prints a row of CSV for each reward, the oldest first: its time in UTC, its layer, its epoch, the
identity, the coinbase, the amount in SMH, and the part of it that is no fee. With -o json, each reward is a line of
JSON, and its amounts are in smidge.

The rewards are those of all identities that the node has or had. IDENTITY limits them to names, ids or quoted patterns.

Only final layers are exported, which is normally all but the last two. The command fails if a layer up to --to is not
final yet, or if --from lies before the checkpoint with which the node began. Without --to, it fails if the node is not
synced or finality is delayed.

A POINT is a day in UTC such as 2027-01-31, a time such as 2027-01-31T12:00:00+01:00, epoch:12 or layer:4000.
Both ends are included, so --to with a day includes that whole day.`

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
	set.StringVar(&e.coinbase, "coinbase", "", "export all rewards for this `address`, also those of other nodes")
	set.Func("from", "first `POINT` in time; default is the beginning of the node's history", e.from.parse)
	set.Func("to", "last `POINT` in time; default is the last final layer", e.to.parse)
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
