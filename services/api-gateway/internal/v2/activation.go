package v2

import (
	"context"
	"math"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// activationService implements spec 09 §3.2.
type activationService struct{ *api }

// List returns a page of activations by publish epoch.
func (s *activationService) List(ctx context.Context, r *pb.ActivationRequest) (*pb.ActivationList, error) {
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	f, err := atxFilter(s.n, r.StartEpoch, r.EndEpoch, r.Id, r.SmesherId, r.Coinbase)
	if err != nil {
		return nil, err
	}
	var found []activation.Listed
	if err := s.n.Snapshot(ctx, func(q store.Querier) (err error) {
		found, err = activation.ListATXs(ctx, q, f, s.n.ATXCursors, int64(r.Limit), offset(r.Offset))
		return err
	}); err != nil {
		return nil, node.Failed(err)
	}
	return &pb.ActivationList{Activations: slicesx.Map(found, s.activationOf)}, nil
}

func atxFilter(
	n *node.Node, start, end uint32, ids, nodes [][]byte, coinbase string,
) (f activation.ATXFilter, err error) {
	f = activation.ATXFilter{From: wire.EpochID(start), To: wire.EpochID(end), IDs: orNil(ids), Nodes: orNil(nodes)}
	if coinbase != "" {
		a, err := n.Address(coinbase)
		if err != nil {
			return f, invalid(err)
		}
		f.Coinbase = &a
	}
	return f, nil
}

func (s *api) activationOf(a *activation.Listed) *pb.Activation {
	return &pb.Activation{
		Id: a.ID[:], SmesherId: a.Node[:], PublishEpoch: uint32(a.PublishEpoch), Coinbase: s.n.Text(a.Coinbase),
		Weight: a.Weight, Height: a.BaseHeight + a.Ticks, NumUnits: a.Units,
	}
}

// ActivationsCount counts activations, of one publish epoch or all.
func (s *activationService) ActivationsCount(
	ctx context.Context, r *pb.ActivationsCountRequest,
) (*pb.ActivationsCountResponse, error) {
	count, err := activation.CountATXs(ctx, s.n.DB, (*wire.EpochID)(r.Epoch))
	if err != nil {
		return nil, node.Failed(err)
	}
	return &pb.ActivationsCountResponse{Count: uint32(min(count, math.MaxUint32))}, nil
}

// Highest returns the activation with the greatest tick height; if there is none, the
// network's golden ATX with its id only.
func (s *activationService) Highest(ctx context.Context, _ *pb.HighestRequest) (*pb.HighestResponse, error) {
	a, ok, err := activation.HighestATX(ctx, s.n.DB)
	if err != nil {
		return nil, node.Failed(err)
	}
	if !ok {
		golden := s.n.Network.Genesis.GoldenATX()
		return &pb.HighestResponse{Activation: &pb.Activation{Id: golden[:]}}, nil
	}
	return &pb.HighestResponse{Activation: s.activationOf(&a)}, nil
}
