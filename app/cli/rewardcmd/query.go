package rewardcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

const queryText = `

--by adds the rewards up in groups: by epoch, identity, coinbase, or the key of a tag. A reward counts for the
tags that its identity had when it was earned, and those without the tag have a row of their own.

IDENTITY is a name, an id, a quoted pattern such as 'rack7-*', or tags such as customer=acme. Tags select the
rewards that were earned with them. The default is all of the node's current and former identities.

Only final layers count, which is normally all but the last two. The command fails if a layer up to --to
is not final yet, or if --from is before the checkpoint that the node started from. Without --to, it fails if
the node is not synced or finality is delayed.

A POINT is a UTC day such as 2027-01-31, a time such as 2027-01-31T12:00:00+01:00, epoch:12 or layer:4000. The
range is inclusive, so --to with a day includes that whole day.`

// query has the flags that select rewards and group them.
type query struct {
	from, to point
	groupBy  []string
	coinbase string
}

func newQuery(set *pflag.FlagSet) *query {
	q := new(query)
	set.Func("from", "start `POINT`; default is the beginning of the node's history", q.from.parse)
	set.Func("to", "end `POINT`; default is the last final layer", q.to.parse)
	set.Func("by", "add up by these `groups`, such as customer,epoch", func(text string) error {
		for group := range strings.SplitSeq(text, ",") { // the node refuses an empty one
			q.groupBy = append(q.groupBy, strings.TrimSpace(group))
		}
		return nil
	})
	return q
}

func (q *query) layers(ctx context.Context, node pb.NodeServiceClient) (from uint32, to *uint32, _ error) {
	now, err := node.GetStatus(ctx, new(pb.GetStatusRequest))
	if err != nil {
		return 0, nil, err
	}
	return layersBetween(q.from, q.to, now.Clock)
}

// statement passes the parts of a statement to use, as receive does.
func (q *query) statement(
	ctx context.Context, node pb.NodeServiceClient, identities []string, use func(*pb.Statement) error,
) (err error) {
	request := &pb.ExportStatementRequest{Identities: identities, GroupBy: q.groupBy, Coinbase: q.coinbase}
	if request.FromLayer, request.ToLayer, err = q.layers(ctx, node); err != nil {
		return err
	}
	stream, err := node.ExportStatement(ctx, request)
	if err != nil {
		return err
	}
	return receive(stream, use)
}

// receive passes each page to use when it arrives, and nil after the last one. After a refusal it does not call use.
func receive[Page any](stream grpc.ServerStreamingClient[Page], use func(*Page) error) error {
	for isFirst := true; ; isFirst = false {
		page, err := stream.Recv()
		ended := errors.Is(err, io.EOF)
		switch failed := err != nil && !ended; {
		case failed && isFirst:
			return err
		case failed:
			return fmt.Errorf("the export is incomplete: %s", status.Convert(err).Message())
		}
		if err := use(page); err != nil || ended {
			return err
		}
	}
}
