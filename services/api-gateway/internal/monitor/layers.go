package monitor

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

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

// recentLayers is how many layers before the current one a status has.
const recentLayers = 8

// tip is the end of the mesh, and the state after it.
type tip struct {
	layers []*pb.Layer
	root   string
	// empty is the number of problems.RecentLayers that had proposals and were applied without a block.
	empty int
}

func readTip(ctx context.Context, q store.Querier, at node.Status) (t tip, err error) {
	layers, err := readLayers(ctx, q, at.Current-min(at.Current, problems.RecentLayers), at.Current)
	if err != nil {
		return t, err
	}
	for _, l := range layers {
		if l.Proposals > 0 && l.StateRoot != "" && l.Block == "" {
			t.empty++
		}
		if l.Number+recentLayers >= uint32(at.Current) {
			t.layers = append(t.layers, l)
		}
	}
	last, err := state.AppliedBetween(ctx, q, at.Applied, at.Applied)
	if len(last) == 1 {
		t.root = hex.EncodeToString(last[0].Root[:])
	}
	return t, err
}

// readBalance must follow the request for the settings, so that the balance is that of their coinbase.
func (v *vitals) readBalance(ctx context.Context, q store.Querier) error {
	if v.settings == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, vitalsTimeout)
	defer cancel()
	accounts, err := state.AccountsAt(ctx, q, []wire.Address{v.settings.Coinbase}, state.Latest)
	if err != nil {
		return err
	}
	v.balance = 0
	if len(accounts) == 1 {
		v.balance = accounts[0].Balance
	}
	return nil
}

// readLayers returns the layers that have an output of hare or are applied.
func readLayers(ctx context.Context, q store.Querier, from, to wire.LayerID) (out []*pb.Layer, err error) {
	summaries, e1 := consensus.Summaries(ctx, q, from, to)
	applied, e2 := state.AppliedBetween(ctx, q, from, to)
	for _, s := range summaries {
		l := &pb.Layer{
			Number: uint32(s.Layer), Proposals: uint32(s.Ballots),
			Decided: s.Decided, Output: blockText(s.Output), Certified: s.Certified,
		}
		if i := slices.IndexFunc(applied, func(a state.Applied) bool { return a.Layer == s.Layer }); i >= 0 {
			l.Block, l.StateRoot = blockText(applied[i].Block), hex.EncodeToString(applied[i].Root[:])
		}
		if l.Decided || l.StateRoot != "" {
			out = append(out, l)
		}
	}
	return out, cmp.Or(e1, e2)
}

func blockText(id wire.BlockID) string {
	if id == (wire.BlockID{}) {
		return ""
	}
	return hex.EncodeToString(id[:])
}

func clockOf(n *network.Params) *pb.Clock {
	return &pb.Clock{
		Genesis: timestamppb.New(n.Genesis.Time), LayerDuration: durationpb.New(n.LayerDuration),
		LayersPerEpoch: n.LayersPerEpoch,
	}
}
