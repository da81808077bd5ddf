package monitor

import (
	"context"
	"maps"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/statement"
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

// checkTagKeys refuses a mistyped key, with which all rewards would look as if they had no tag.
func (m *Monitor) checkTagKeys(ctx context.Context, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	known, err := activation.TagKeys(ctx, m.node.DB)
	if i := slices.IndexFunc(keys, func(key string) bool { return !known[key] }); err == nil && i >= 0 {
		return status.Errorf(codes.NotFound, "no identity of this node has ever had a tag with the key %.80q", keys[i])
	}
	return err
}

// owners returns the identities whose rewards some selectors select. They include those that have left the node,
// because an export must have the rewards that they earned before.
func (m *Monitor) owners(ctx context.Context, selectors []string) (*statement.Owners, error) {
	selection, err := m.selectRewards(ctx, selectors)
	if err != nil {
		return nil, err
	}
	ids := slices.Collect(maps.Keys(selection.Named))
	if len(ids) == 0 || len(selection.Selectors) > 0 {
		former, err := state.LocalIdentities(ctx, m.node.DB)
		if err != nil {
			return nil, err
		}
		ids = append(ids, former...)
	}
	histories, err := activation.TagHistories(ctx, m.node.DB, ids)
	if err != nil {
		return nil, err
	}
	for _, selector := range selection.Selectors { // a mistyped customer must not look like one without rewards
		if err := m.checkTagKeys(ctx, selector.Keys()); err != nil {
			return nil, err
		}
		if !statement.HasEverMatched(selector, ids, histories) {
			return nil, status.Errorf(codes.NotFound, "no identity of this node has ever had the tags %.80q", selector)
		}
	}
	return statement.NewOwners(selection, ids, histories), nil
}

// selectRewards resolves names, ids and patterns. Conditions on tags are kept, because they depend on the time.
func (m *Monitor) selectRewards(ctx context.Context, texts []string) (selection statement.Selection, _ error) {
	if len(texts) == 0 {
		return selection, nil
	}
	snapshot, err := m.RecentComplete(ctx)
	if err != nil {
		return selection, err
	}
	parsed, err := snapshot.parseSelectors(texts)
	if err != nil {
		return selection, err
	}
	selection.Named = make(map[wire.NodeID]bool)
	for _, s := range parsed {
		if s.tags != nil {
			selection.Selectors = append(selection.Selectors, s.tags)
			continue
		}
		positions := snapshot.positionsOf(&s)
		if len(positions) == 0 {
			return selection, s.notFound()
		}
		for _, position := range positions {
			selection.Named[snapshot.rows.steps[position].Node] = true
		}
	}
	return selection, nil
}
