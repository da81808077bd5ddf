package v2

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// rewardService implements spec 09 §3.7.
type rewardService struct{ *api }

// List returns a page of rewards. It validates the coinbase before the limit.
func (s *rewardService) List(ctx context.Context, r *pb.RewardRequest) (*pb.RewardList, error) {
	f, err := rewardFilter(s.n, r.StartLayer, r.EndLayer, r.GetCoinbase(), r.GetSmesher())
	if err != nil {
		return nil, err
	}
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	page := state.Page{Limit: int64(r.Limit), Offset: offset(r.Offset), Descending: r.SortOrder == pb.SortOrder_DESC}
	var found []wire.Reward
	if err := s.n.Snapshot(ctx, func(q store.Querier) (err error) {
		found, err = state.ListRewards(ctx, q, f, page)
		return err
	}); err != nil {
		return nil, node.Failed(err)
	}
	return &pb.RewardList{Rewards: slicesx.Map(found, s.rewardOf)}, nil
}

// rewardFilter returns a filter by the fields that are not empty.
func rewardFilter(n *node.Node, start, end uint32, coinbase string, smesher []byte) (state.RewardFilter, error) {
	f := state.RewardFilter{Layers: state.Range{From: wire.LayerID(start), To: lastLayer(end)}}
	if coinbase != "" {
		a, err := n.Address(coinbase)
		if err != nil {
			return f, invalid(err)
		}
		f.Coinbase = a[:]
	}
	if len(smesher) > 0 {
		f.Node = smesher
	}
	return f, nil
}

func (s *api) rewardOf(r *wire.Reward) *pb.Reward {
	return &pb.Reward{
		Layer: uint32(r.Layer), Total: r.TotalReward, LayerReward: r.LayerReward,
		Coinbase: s.n.Text(r.Coinbase), Smesher: r.SmesherID[:],
	}
}
