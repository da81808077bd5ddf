package monitor

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// HistoryEpochs is how many epochs a history has.
	HistoryEpochs = 4
	// historyRewards is how many rewards it has.
	historyRewards = 12
)

// History reads an identity's recent history. Errors are NotFound, and those of Postgres.
func (m *Monitor) History(ctx context.Context, s *Snapshot, r *pb.GetIdentityRequest) (*pb.IdentityHistory, error) {
	step, err := s.Find(r.Identity)
	if err != nil {
		return nil, err
	}
	last := max(step.Publish, wire.EpochID(s.Status.Epoch), 1) + 1
	if r.Epoch > 0 {
		last = min(last, max(2, wire.EpochID(r.Epoch)))
	}
	h := &pb.IdentityHistory{Identity: s.Identity(step.Node), Coinbase: s.Status.Coinbase}
	return h, cmp.Or(m.readSetup(ctx, h, step), m.readEpochs(ctx, h, step.Node, last),
		m.readRecords(ctx, h, step.Node, s.Inventory))
}

func (m *Monitor) readSetup(ctx context.Context, h *pb.IdentityHistory, step *activation.IdentityStep) error {
	options, e1 := activation.OptionsOf(ctx, m.node.DB, step.Node)
	commitment, e2 := activation.DataCommitment(ctx, m.node.DB, step.Node)
	if options.Coinbase != nil {
		h.Coinbase = m.node.Text(*options.Coinbase)
	}
	h.Commitment, h.DataLocation = hex.EncodeToString(commitment), step.Data()
	if data := h.Identity.Storage; data.GetDisk() != "" && !step.Connected {
		h.DataLocation = place(data.StorageWorker, cmp.Or(data.Directory, data.Disk))
	}
	return cmp.Or(e1, e2)
}

// readEpochs reads the target epochs up to last. The first one with ATXs is 2.
func (m *Monitor) readEpochs(ctx context.Context, h *pb.IdentityHistory, id wire.NodeID, last wire.EpochID) error {
	n := m.node
	first := max(last, HistoryEpochs+1) - HistoryEpochs + 1
	for epoch := first; epoch <= last; epoch++ {
		earned, e1 := state.Earned(ctx, n.DB, id, layersOf(&n.Network, epoch))
		fates, e2 := readFates(ctx, n, epoch, id[:])
		if err := cmp.Or(e1, e2); err != nil {
			return err
		}
		e := &pb.IdentityEpoch{Epoch: uint32(epoch), Rewards: earned}
		h.Epochs = append(h.Epochs, e)
		if len(fates.schedules) > 0 {
			e.Eligibilities, _ = fates.count(&fates.schedules[0])
		}
	}
	atxs, e1 := activation.ListATXs(ctx, n.DB, activation.ATXFilter{
		From: first - 1, To: last - 1, Nodes: [][]byte{id[:]},
	}, nil, 2*HistoryEpochs, 0)
	for _, a := range atxs {
		e := h.Epochs[a.PublishEpoch+1-first]
		e.Atx = hex.EncodeToString(a.ID[:])
		e.Weight = a.Weight
	}
	steps, e2 := activation.StepHistory(ctx, n.DB, id, first-1, last-1)
	for _, s := range steps {
		list := &h.Setup
		if s.Publish > 0 {
			list = &h.Epochs[s.Publish+1-first].Steps
		}
		*list = append(*list, &pb.Step{Name: stateOf(s.Step), Began: timestamppb.New(s.Began), Failure: s.Failure})
	}
	return cmp.Or(e1, e2)
}

func (m *Monitor) readRecords(ctx context.Context, h *pb.IdentityHistory, id wire.NodeID, v *Inventory) error {
	rows, e1 := activation.TasksOf(ctx, m.node.DB, id)
	h.Tasks = store.Column(rows, func(t *activation.Task) *pb.Task {
		if i := slices.IndexFunc(v.queue, func(open *pb.Task) bool { return open.Id == t.ID }); i >= 0 &&
			t.Ended == nil {
			return v.queue[i] // with its forecast
		}
		return v.task(t)
	})
	signed, e2 := activation.Signatures(ctx, m.node.DB, id)
	h.Signatures = store.Column(signed, func(s *activation.Signature) *pb.Signature {
		rule, _ := signing.RuleOf(s.Slot.Kind)
		out := &pb.Signature{
			Kind: rule.Name, Slot: s.Slot.Major, Round: s.Slot.Minor, Hash: hex.EncodeToString(s.Hash),
		}
		if s.Refusal != "" {
			out.Time = timestamppb.New(s.At)
			out.Refusal = s.Refusal
		}
		return out
	})
	paid, e3 := state.ListRewards(ctx, m.node.DB, state.RewardFilter{Layers: state.Everything(), Node: id[:]},
		state.Page{Limit: historyRewards, Descending: true})
	h.Rewards = store.Column(paid, func(r *wire.Reward) *pb.Reward { return rewardOf(&m.node.Network, r) })
	proofs, e4 := activation.CostsOf(ctx, m.node.DB, id)
	h.Proofs = store.Column(proofs, v.proof)
	return cmp.Or(e1, e2, e3, e4)
}

func (v *Inventory) proof(c *activation.Cost) *pb.Proof {
	milliseconds := func(n uint64) *durationpb.Duration { return durationpb.New(time.Duration(n) * time.Millisecond) }
	out := &pb.Proof{
		Ended: timestamppb.New(c.Ended), Bytes: c.Bytes, Passes: c.Passes, Nonces: c.Nonces,
		K2Pow: milliseconds(c.Solving), Reading: milliseconds(c.Reading), Version: c.Version,
	}
	if d := v.disks[c.Disk]; d != nil {
		out.Disk = d.Place
	}
	return out
}
