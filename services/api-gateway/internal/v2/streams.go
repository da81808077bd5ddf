package v2

import (
	"bytes"
	"context"
	"math"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// passesFilter reports whether ids contains id; an empty list contains all.
func passesFilter(ids [][]byte, id []byte) bool {
	return len(ids) == 0 || slices.ContainsFunc(ids, func(expected []byte) bool { return bytes.Equal(expected, id) })
}

// Stream sends activations.
func (s *activationService) Stream(
	r *pb.ActivationStreamRequest, stream grpc.ServerStreamingServer[pb.Activation],
) error {
	var f activation.ATXFilter
	list := func(a activation.ATXDetails) *activation.Listed {
		return &activation.Listed{
			ID: a.ID, Node: a.Node, PublishEpoch: a.PublishEpoch, Coinbase: a.Coinbase, Weight: a.Weight,
			BaseHeight: a.BaseHeight, Ticks: a.Ticks, Units: a.Units,
		}
	}
	flow := flow[pb.Activation]{hub: s.hub, kind: live.KindActivations}
	flow.validate = func() (err error) {
		f, err = atxFilter(s.n, r.StartEpoch, r.EndEpoch, r.Id, r.SmesherId, r.Coinbase)
		return err
	}
	flow.matches = func(e live.Event) bool {
		a, ok := e.(live.Activation)
		return ok && s.matches(r, &a.ATX)
	}
	flow.nextPage = func(ctx context.Context) ([]*pb.Activation, error) {
		found, err := activation.ListATXs(ctx, s.n.DB, f, nil, historyPage, noOffset)
		if err != nil || len(found) == 0 {
			return nil, err
		}
		f.After = &found[len(found)-1]
		return slicesx.Map(found, s.activationOf), nil
	}
	flow.messagesOf = func(_ context.Context, e live.Event) ([]*pb.Activation, error) {
		return []*pb.Activation{s.activationOf(list(e.(live.Activation).ATX))}, nil
	}
	return flow.run(stream, r.Watch)
}

// matches reports whether a new ATX passes the filters of a request. An empty filter passes all.
func (s *activationService) matches(r *pb.ActivationStreamRequest, a *activation.ATXDetails) bool {
	epoch := uint32(a.PublishEpoch)
	inRange := epoch >= r.StartEpoch && (r.EndEpoch == 0 || epoch <= r.EndEpoch)
	listed := passesFilter(r.Id, a.ID[:]) && passesFilter(r.SmesherId, a.Node[:])
	if !inRange || !listed {
		return false
	}
	return r.Coinbase == "" || r.Coinbase == s.n.Text(a.Coinbase)
}

// Stream sends rewards.
func (s *rewardService) Stream(r *pb.RewardStreamRequest, stream grpc.ServerStreamingServer[pb.Reward]) error {
	var f state.RewardFilter
	coinbase := r.GetCoinbase()
	smesher := r.GetSmesher()
	match := func(w *wire.Reward) bool {
		inRange := uint32(w.Layer) >= r.StartLayer && w.Layer <= lastLayer(r.EndLayer)
		ofSmesher := len(smesher) == 0 || bytes.Equal(smesher, w.SmesherID[:])
		if !inRange || !ofSmesher {
			return false
		}
		return coinbase == "" || coinbase == s.n.Text(w.Coinbase)
	}
	flow := flow[pb.Reward]{hub: s.hub, kind: live.KindRewards}
	flow.validate = func() (err error) {
		f, err = rewardFilter(s.n, r.StartLayer, r.EndLayer, coinbase, smesher)
		return err
	}
	flow.matches = func(e live.Event) bool {
		rewards, ok := e.(live.Rewards)
		return ok && slices.ContainsFunc(rewards.Rewards, func(w wire.Reward) bool { return match(&w) })
	}
	flow.nextPage = func(ctx context.Context) ([]*pb.Reward, error) {
		found, err := state.ListRewards(ctx, s.n.DB, f, state.Page{Limit: historyPage})
		if err != nil || len(found) == 0 {
			return nil, err
		}
		f.After = &found[len(found)-1]
		return slicesx.Map(found, s.rewardOf), nil
	}
	flow.messagesOf = func(_ context.Context, e live.Event) (out []*pb.Reward, err error) {
		for _, w := range e.(live.Rewards).Rewards {
			if match(&w) {
				out = append(out, s.rewardOf(&w))
			}
		}
		return out, nil
	}
	return flow.run(stream, r.Watch)
}

// Stream sends malfeasance proofs.
func (s *malfeasanceService) Stream(
	r *pb.MalfeasanceStreamRequest, stream grpc.ServerStreamingServer[pb.MalfeasanceProof],
) error {
	f := activation.ProofFilter{Nodes: orNil(r.SmesherId)}
	flow := flow[pb.MalfeasanceProof]{hub: s.hub, kind: live.KindMalfeasance}
	flow.validate = func() error { return nil }
	flow.matches = func(e live.Event) bool {
		m, ok := e.(live.Malfeasance)
		return ok && passesFilter(r.SmesherId, m.Node[:])
	}
	flow.nextPage = func(ctx context.Context) ([]*pb.MalfeasanceProof, error) { return s.nextPage(ctx, &f) }
	flow.messagesOf = func(_ context.Context, e live.Event) ([]*pb.MalfeasanceProof, error) {
		m := e.(live.Malfeasance)
		if p := proofOf(m.Node, m.Proof); p != nil {
			return []*pb.MalfeasanceProof{p}, nil
		}
		return nil, nil
	}
	return flow.run(stream, r.Watch)
}

// nextPage reads the next stored proofs, and advances the filter past them. It skips a page that has only proofs of
// unknown kinds, because an empty page would end the stream.
func (s *malfeasanceService) nextPage(
	ctx context.Context, filter *activation.ProofFilter,
) ([]*pb.MalfeasanceProof, error) {
	var page []*pb.MalfeasanceProof
	for len(page) == 0 {
		rows, err := activation.ListProofs(ctx, s.n.DB, *filter, nil, historyPage, noOffset)
		if err != nil || len(rows) == 0 {
			return nil, err
		}
		filter.After = &rows[len(rows)-1].Node
		for _, row := range rows {
			if proof := proofOf(row.Node, row.Proof); proof != nil {
				page = append(page, proof)
			}
		}
	}
	return page, nil
}

// Stream sends layers, and each again when its status changes.
func (s *layerService) Stream(r *pb.LayerStreamRequest, stream grpc.ServerStreamingServer[pb.Layer]) error {
	from := wire.LayerID(r.StartLayer)
	to := lastLayer(r.EndLayer)
	next := uint64(from)
	end := false
	flow := flow[pb.Layer]{hub: s.hub, kind: live.KindLayers}
	flow.validate = func() error { return nil }
	flow.matches = func(e live.Event) bool {
		l, ok := e.(live.Layer)
		return ok && l.Layer >= from && l.Layer <= to
	}
	flow.nextPage = func(ctx context.Context) ([]*pb.Layer, error) {
		if end {
			return nil, nil
		}
		finality, err := s.n.Finality(ctx, s.n.DB) // before the rows, which may change until they are final
		if err != nil {
			return nil, err
		}
		found, err := wholeLayers(ctx, s.n, wire.LayerID(next), to)
		if err != nil || len(found) == 0 {
			return nil, err
		}
		next = uint64(found[len(found)-1].ID) + 1
		end = next > uint64(to) || next > math.MaxUint32
		return layersOf(found, finality.Final), nil
	}
	flow.messagesOf = func(ctx context.Context, e live.Event) ([]*pb.Layer, error) {
		l := e.(live.Layer)
		return s.update(ctx, l)
	}
	return flow.run(stream, r.Watch)
}

// wholeLayers reads a page that does not end within a layer, which has an entry for each of its blocks. It drops the
// last layer of a full page. If that leaves nothing, it reads a page of twice the size.
func wholeLayers(ctx context.Context, n *node.Node, from, to wire.LayerID) ([]consensus.Layer, error) {
	for limit := int64(historyPage); ; limit *= 2 {
		found, err := consensus.Layers(ctx, n.DB, from, to, consensus.Page{Limit: limit})
		if err != nil || int64(len(found)) < limit {
			return found, err
		}
		cut := len(found)
		for cut > 0 && found[cut-1].ID == found[len(found)-1].ID {
			cut--
		}
		if cut > 0 {
			return found[:cut], nil
		}
	}
}

// update returns a layer with its new status; fields that are not known yet are left out.
func (s *layerService) update(ctx context.Context, l live.Layer) ([]*pb.Layer, error) {
	found, err := consensus.Layers(ctx, s.n.DB, l.Layer, l.Layer, consensus.Page{Limit: 1})
	if err != nil {
		return nil, err
	}
	out := &pb.Layer{Number: uint32(l.Layer)}
	if len(found) > 0 {
		out = layerOf(&found[0], l.Status == events.LayerApplied)
	}
	// The API's names are one step ahead of ours: it calls an approved layer applied, and a final one verified.
	switch l.Status {
	case events.LayerApproved:
		out.Status = pb.Layer_LAYER_STATUS_APPLIED
	case events.LayerApplied:
		out.Status = pb.Layer_LAYER_STATUS_VERIFIED
	default:
		out.Status = pb.Layer_LAYER_STATUS_UNSPECIFIED
	}
	return []*pb.Layer{out}, nil
}
