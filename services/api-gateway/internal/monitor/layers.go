package monitor

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// shownLayers is how many layers before the current layer a status has.
const shownLayers = 8

// tip is the end of the mesh, and the state after it.
type tip struct {
	layers    []*pb.Layer
	stateRoot string
	// emptyLayers is how many of the last problems.RecentLayers had proposals, but were applied without a block.
	emptyLayers int
	lastEmpty   wire.LayerID
}

// readTip reads the recent layers, and the state root of the last applied layer.
func readTip(ctx context.Context, q store.Querier, progress node.Status) (tip, error) {
	recent, err := readLayers(ctx, q, saturatingSub(progress.Current, problems.RecentLayers), progress.Current)
	if err != nil {
		return tip{}, err
	}
	var out tip
	firstShown := uint32(saturatingSub(progress.Current, shownLayers))
	for _, layer := range recent {
		appliedWithoutBlock := layer.StateRoot != "" && layer.Block == ""
		if appliedWithoutBlock && layer.Proposals > 0 {
			out.emptyLayers++
			out.lastEmpty = max(out.lastEmpty, wire.LayerID(layer.Number))
		}
		if layer.Number >= firstShown {
			out.layers = append(out.layers, layer)
		}
		if wire.LayerID(layer.Number) == progress.Applied {
			out.stateRoot = layer.StateRoot
		}
	}
	if out.stateRoot != "" {
		return out, nil
	}
	lastApplied, err := state.AppliedBetween(ctx, q, progress.Applied, progress.Applied)
	if err != nil {
		return tip{}, err
	}
	if len(lastApplied) == 1 {
		out.stateRoot = hex.EncodeToString(lastApplied[0].Root[:])
	}
	return out, nil
}

// readLayers returns the layers of a range that hare has decided, or that are applied to the state.
func readLayers(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]*pb.Layer, error) {
	summaries, err := consensus.Summaries(ctx, q, from, to)
	if err != nil {
		return nil, err
	}
	applied, err := state.AppliedBetween(ctx, q, from, to)
	if err != nil {
		return nil, err
	}
	var layers []*pb.Layer
	for _, summary := range summaries {
		layer := &pb.Layer{
			Number:    uint32(summary.Layer),
			Proposals: uint32(summary.Ballots),
			Decided:   summary.Decided,
			Output:    blockText(summary.Output),
			Certified: summary.Certified,
		}
		i := slices.IndexFunc(applied, func(a state.Applied) bool { return a.Layer == summary.Layer })
		isApplied := i >= 0
		if isApplied {
			layer.Block = blockText(applied[i].Block)
			layer.StateRoot = hex.EncodeToString(applied[i].Root[:])
		}
		if layer.Decided || isApplied {
			layers = append(layers, layer)
		}
	}
	return layers, nil
}

func blockText(id wire.BlockID) string {
	if id == (wire.BlockID{}) {
		return ""
	}
	return hex.EncodeToString(id[:])
}

func clockOf(n *network.Params) *pb.Clock {
	return &pb.Clock{
		Genesis:        timestamppb.New(n.Genesis.Time),
		LayerDuration:  durationpb.New(n.LayerDuration),
		LayersPerEpoch: n.LayersPerEpoch,
	}
}

func epochDuration(n *network.Params) time.Duration {
	return n.LayerDuration * time.Duration(n.LayersPerEpoch)
}

func layersOf(n *network.Params, epoch wire.EpochID) state.Range {
	return state.Range{From: n.FirstLayer(epoch), To: n.FirstLayer(epoch+1) - 1}
}
