package monitor

import (
	"context"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// ExportRewards implements NodeService.
func (s Server) ExportRewards(r *pb.ExportRewardsRequest, stream grpc.ServerStreamingServer[pb.PaidRewards]) error {
	if r.Coinbase != "" && len(r.Identities) > 0 {
		return status.Error(codes.InvalidArgument, "expected either identities or a coinbase")
	}
	err := s.Monitor.exportRewards(stream.Context(), r, func(page []wire.Reward) error {
		return stream.Send(&pb.PaidRewards{Rewards: slicesx.Map(page, s.Monitor.node.PaidReward)})
	})
	return node.Failed(err)
}

func (m *Monitor) exportRewards(ctx context.Context, r *pb.ExportRewardsRequest, send func([]wire.Reward) error) error {
	return m.node.ExportFinal(ctx, wire.LayerID(r.FromLayer), (*wire.LayerID)(r.ToLayer),
		func(layers state.Range) error { return m.sendRewards(ctx, r, layers, send) })
}

func (m *Monitor) sendRewards(
	ctx context.Context, r *pb.ExportRewardsRequest, layers state.Range, send func([]wire.Reward) error,
) error {
	if r.Coinbase != "" {
		coinbase, err := m.node.Address(r.Coinbase)
		if err != nil {
			return status.Errorf(codes.InvalidArgument, "coinbase: %v", err)
		}
		return state.ExportRewards(ctx, m.node.DB, state.RewardFilter{Layers: layers, Coinbase: coinbase[:]}, send)
	}
	owners, err := m.owners(ctx, r.Identities)
	if err != nil {
		return err
	}
	clock := m.node.Network.Clock()
	return state.ExportRewardsOf(ctx, m.node.DB, owners.IDs(), layers, func(page []wire.Reward) error {
		return send(slices.DeleteFunc(page, func(reward wire.Reward) bool {
			_, isSelected := owners.At(reward.SmesherID, clock.Start(reward.Layer))
			return !isSelected
		}))
	})
}
