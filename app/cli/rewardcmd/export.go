package rewardcmd

import (
	"context"
	"encoding/csv"
	"fmt"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const exportText = `Prints one CSV row per reward, oldest first: UTC time, layer, epoch, identity, coinbase,
amount in SMH, and the amount excluding fees. With --by, it prints a row for each group, with the names of its
identities. With -o json, each row is a line of JSON with amounts in smidge.` + queryText

// export has the flags of reward export.
type export struct {
	*query
	client *nodeapi.Client
	// header is printed with the first page, so that a refusal prints nothing. It is nil after that.
	header []string
}

func rewardExport(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "export [IDENTITY …] [flags]", Short: "print each reward, or a statement, as CSV", Long: exportText,
	}
	set := c.Flags()
	e := &export{client: nodeapi.ClientFor(ui, c), query: newQuery(set)}
	set.BoolVar(&e.client.AsJSON, "json", false, "print each row as a line of JSON")
	set.StringVar(&e.coinbase, "coinbase", "",
		"export all rewards for this `address`, including those earned by other nodes; "+
			"with --by, only the selected rewards that went to it")
	return command.WithArgs(c, 0, command.Many, func(ctx context.Context, identities []string) error {
		run := e.printRewards
		if len(e.groupBy) > 0 {
			run = e.printStatement
		} else if e.coinbase != "" && len(identities) > 0 {
			return command.Usagef("expected either identities or --coinbase")
		}
		return e.client.Stream(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
			return run(ctx, pb.NewNodeServiceClient(conn), identities)
		})
	})
}

func (e *export) printRewards(ctx context.Context, node pb.NodeServiceClient, identities []string) (err error) {
	request := &pb.ExportRewardsRequest{Identities: identities, Coinbase: e.coinbase}
	if request.FromLayer, request.ToLayer, err = e.layers(ctx, node); err != nil {
		return err
	}
	stream, err := node.ExportRewards(ctx, request)
	if err != nil {
		return err
	}
	e.header = pb.RewardColumns()
	return receive(stream, func(page *pb.PaidRewards) error { return printPage(e, page.GetRewards()) })
}

func (e *export) printStatement(ctx context.Context, node pb.NodeServiceClient, identities []string) error {
	e.header = pb.StatementColumns(e.groupBy)
	return e.statement(ctx, node, identities, func(part *pb.Statement) error { return printPage(e, part.GetRows()) })
}

// row is a line of an export.
type row interface {
	proto.Message
	Cells() []string
}

func printPage[Row row](e *export, page []Row) error {
	if e.client.AsJSON {
		var lines []byte
		for _, r := range page {
			lines = fmt.Appendln(lines, protojson.MarshalOptions{EmitDefaultValues: true}.Format(r))
		}
		_, err := e.client.Stdout.Write(lines)
		return err
	}
	var rows [][]string
	if e.header != nil {
		rows, e.header = [][]string{e.header}, nil
	}
	for _, r := range page {
		rows = append(rows, r.Cells())
	}
	return csv.NewWriter(e.client.Stdout).WriteAll(rows)
}
