package rewardcmd

import (
	"context"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const summaryText = `Shows each coinbase's balance and recent rewards. With IDENTITY, --by, --from or --to, it shows a
statement instead: the exact sums of the selected rewards.` + queryText

// summary has the flags of reward summary.
type summary struct {
	*query
	offset uint32
}

func rewardSummary(ui *terminal.UI) *cobra.Command {
	s := new(summary)
	c := nodeapi.Command(ui, "summary [IDENTITY …]", "show each coinbase's balance and rewards, or a statement",
		s.read, s.show)
	c.Long = summaryText
	s.query = newQuery(c.Flags())
	c.Flags().Uint32Var(&s.offset, "offset", 0, "`number` of coinbases to skip")
	return liveview.Watchable(ui, c)
}

func (s *summary) read(ctx context.Context, conn *grpc.ClientConn, identities []string) (proto.Message, error) {
	node := pb.NewNodeServiceClient(conn)
	hasRange := s.from != nil || s.to != nil
	if len(identities) == 0 && len(s.groupBy) == 0 && !hasRange {
		return node.ListCoinbases(ctx, &pb.ListCoinbasesRequest{Offset: s.offset})
	}
	if s.offset > 0 {
		return nil, command.Usagef("--offset is only for the list of coinbases; a statement has all its rows")
	}
	whole := new(pb.Statement)
	return whole, s.statement(ctx, node, identities, func(part *pb.Statement) error {
		whole.Rows = append(whole.Rows, part.GetRows()...)
		return nil
	})
}

func (s *summary) show(t *terminal.Table, reply proto.Message) {
	switch reply := reply.(type) {
	case *pb.ListCoinbasesResponse:
		render.Coinbases(t, reply)
	case *pb.Statement:
		render.Statement(t, reply, s.groupBy)
	}
}
