package v2

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// layerService implements spec 09 §3.3.
type layerService struct{ *api }

// List returns a page of layers, with one entry for each block that is stored for a
// layer.
func (s *layerService) List(ctx context.Context, r *pb.LayerRequest) (*pb.LayerList, error) {
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	p := consensus.Page{
		Limit: int64(r.Limit), Offset: offset(r.Offset),
		Descending: r.SortOrder == pb.SortOrder_DESC,
	}
	var found []consensus.Layer
	var finality consensus.Finality
	if err := s.n.Snapshot(ctx, func(q store.Querier) (err error) {
		if finality, err = s.n.Finality(ctx, q); err != nil {
			return err
		}
		found, err = consensus.Layers(ctx, q, wire.LayerID(r.StartLayer), lastLayer(r.EndLayer), p)
		return err
	}); err != nil {
		return nil, node.Failed(err)
	}
	_ = grpc.SetHeader(ctx, metadata.Pairs(client.FinalityHeader, "1")) // a call over JSON has no such header
	return &pb.LayerList{Layers: layersOf(found, finality.Final)}, nil
}

func layersOf(rows []consensus.Layer, final wire.LayerID) []*pb.Layer {
	return slicesx.Map(rows, func(l *consensus.Layer) *pb.Layer { return layerOf(l, l.ID <= final) })
}

// layerOf calls only a final layer verified. go-spacemesh does so with every processed layer.
func layerOf(l *consensus.Layer, isFinal bool) *pb.Layer {
	out := &pb.Layer{Number: uint32(l.ID)}
	switch {
	case l.Processed && isFinal:
		out.Status = pb.Layer_LAYER_STATUS_VERIFIED
	case l.Processed, l.Applied != wire.BlockID{}:
		out.Status = pb.Layer_LAYER_STATUS_APPLIED
	}
	if (l.Aggregated != wire.Hash32{}) {
		out.ConsensusHash = short(l.Aggregated)
		out.CumulativeStateHash = l.Aggregated[:]
	}
	if (l.StateRoot != wire.Hash32{}) {
		out.StateHash = l.StateRoot[:]
	}
	if l.HasBlock {
		out.Block = &pb.Block{Id: l.Applied[:]}
	}
	return out
}
