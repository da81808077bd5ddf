package monitor

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/statement"
)

// ExportStatement implements NodeService.
func (s Server) ExportStatement(r *pb.ExportStatementRequest, stream grpc.ServerStreamingServer[pb.Statement]) error {
	return node.Failed(s.Monitor.Statement(stream.Context(), r, stream.Send))
}

// Statement passes the parts of a statement to send. After an error, rows are missing.
func (m *Monitor) Statement(ctx context.Context, r *pb.ExportStatementRequest, send func(*pb.Statement) error) error {
	if err := statement.CheckGroups(r.GroupBy); err != nil {
		return status.Error(codes.InvalidArgument, err.Error())
	}
	sums := &statement.Sums{Network: &m.node.Network, GroupBy: r.GroupBy, Send: send}
	if r.Coinbase != "" {
		coinbase, err := m.node.Address(r.Coinbase)
		if err != nil {
			return status.Errorf(codes.InvalidArgument, "coinbase: %v", err)
		}
		sums.Coinbase = &coinbase
	}
	if err := m.checkTagKeys(ctx, statement.KeysOf(r.GroupBy)); err != nil {
		return err
	}
	err := m.node.ExportFinal(ctx, wire.LayerID(r.FromLayer), (*wire.LayerID)(r.ToLayer),
		func(layers state.Range) error { return m.sumRewards(ctx, r.Identities, layers, sums) })
	if err != nil {
		return err
	}
	return sums.Flush()
}

func (m *Monitor) sumRewards(ctx context.Context, selectors []string, layers state.Range, sums *statement.Sums) error {
	owners, err := m.owners(ctx, selectors)
	if err != nil {
		return err
	}
	if sums.Names, err = activation.Names(ctx, m.node.DB); err != nil {
		return err
	}
	sums.From, sums.To = layers.From, layers.To
	clock := m.node.Network.Clock()
	return state.ExportRewardsOf(ctx, m.node.DB, owners.IDs(), layers, func(page []wire.Reward) (err error) {
		for i := 0; i < len(page) && err == nil; i++ {
			if set, isSelected := owners.At(page[i].SmesherID, clock.Start(page[i].Layer)); isSelected {
				err = sums.Add(&page[i], set)
			}
		}
		return err
	})
}
