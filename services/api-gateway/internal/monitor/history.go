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
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// historyEpochs is how many epochs the history of an identity has.
	historyEpochs = 4
	// historyRewards is how many rewards it has.
	historyRewards = 12
)

// historyReader fills the history of one identity.
type historyReader struct {
	node *node.Node
	farm *FarmView
	id   wire.NodeID
	// first and last are the target epochs that the history covers.
	first, last wire.EpochID
	out         *pb.IdentityHistory
}

// History reads an identity's recent history, up to the target of its next ATX or up to the requested epoch. The error
// is NotFound, or comes from Postgres.
func (m *Monitor) History(ctx context.Context, s *Snapshot, r *pb.GetIdentityRequest) (*pb.IdentityHistory, error) {
	step, err := s.Find(r.Identity)
	if err != nil {
		return nil, err
	}
	last := max(step.Publish, wire.EpochID(s.Status.Epoch)) + 1
	if r.Epoch > 0 {
		last = min(last, wire.EpochID(r.Epoch))
	}
	reader := historyReader{
		node:  m.node,
		farm:  s.FarmView,
		id:    step.Node,
		first: max(saturatingSub(last, historyEpochs-1), firstPaidEpoch),
		last:  max(last, firstPaidEpoch),
		out:   &pb.IdentityHistory{Identity: s.Identity(step.Node), Coinbase: s.Status.Coinbase},
	}
	return reader.out, reader.read(ctx)
}

func (h *historyReader) read(ctx context.Context) error {
	parts := []func(context.Context) error{
		h.readSetup, h.readEpochs, h.readATXs, h.readSteps, h.readTasks, h.readSignatures, h.readRewards, h.readProofs,
	}
	for _, readPart := range parts {
		if err := readPart(ctx); err != nil {
			return err
		}
	}
	return nil
}

// readSetup reads the identity's own coinbase if it has one, and the commitment and the location of its data.
func (h *historyReader) readSetup(ctx context.Context) error {
	step := h.farm.stepOf(h.id)
	if storage := h.out.Identity.Storage; storage.GetDisk() != "" && !step.Connected {
		h.out.DataLocation = withWorker(storage.StorageWorker, cmp.Or(storage.Directory, storage.Disk))
	} else {
		h.out.DataLocation = step.Data()
	}
	options, err := activation.OptionsOf(ctx, h.node.DB, h.id)
	if err != nil {
		return err
	}
	if options.Coinbase != nil {
		h.out.Coinbase = h.node.Text(*options.Coinbase)
	}
	commitment, err := activation.DataCommitment(ctx, h.node.DB, h.id)
	h.out.Commitment = hex.EncodeToString(commitment)
	return err
}

// readEpochs adds an entry for each epoch, with the identity's rewards and eligibilities in it.
func (h *historyReader) readEpochs(ctx context.Context) error {
	for epoch := h.first; epoch <= h.last; epoch++ {
		earned, err := state.Earned(ctx, h.node.DB, h.id, layersOf(&h.node.Network, epoch))
		if err != nil {
			return err
		}
		rows, err := readEligibilityRows(ctx, h.node, epoch, h.id[:])
		if err != nil {
			return err
		}
		entry := &pb.IdentityEpoch{Epoch: uint32(epoch), Rewards: earned}
		if len(rows.identities) > 0 {
			entry.Eligibilities, _ = rows.count(&rows.identities[0])
		}
		h.out.Epochs = append(h.out.Epochs, entry)
	}
	return nil
}

// targetEntry returns the entry of the epoch after a publish epoch. readEpochs must have added it.
func (h *historyReader) targetEntry(publish wire.EpochID) *pb.IdentityEpoch {
	return h.out.Epochs[publish+1-h.first]
}

func (h *historyReader) readATXs(ctx context.Context) error {
	filter := activation.ATXFilter{From: h.first - 1, To: h.last - 1, Nodes: [][]byte{h.id[:]}}
	const limit, offset = 2 * historyEpochs, 0
	rows, err := activation.ListATXs(ctx, h.node.DB, filter, nil, limit, offset)
	for _, row := range rows {
		entry := h.targetEntry(row.PublishEpoch)
		entry.Atx = hex.EncodeToString(row.ID[:])
		entry.Weight = row.Weight
	}
	if err != nil {
		return err
	}
	missed, err := activation.MissedATXs(ctx, h.node.DB, filter.From, filter.To, h.id[:])
	for _, row := range missed {
		if entry := h.targetEntry(row.Publish); entry.Atx == "" {
			entry.Missed = string(row.Cause)
		}
	}
	return err
}

// readSteps adds each past step to the epoch of its ATX, or to the setup if it belongs to no ATX.
func (h *historyReader) readSteps(ctx context.Context) error {
	rows, err := activation.StepHistory(ctx, h.node.DB, h.id, h.first-1, h.last-1)
	for _, row := range rows {
		step := &pb.Step{Name: stateOf(row.Step), Began: timestamppb.New(row.Began), Failure: row.Failure}
		if row.Publish == 0 {
			h.out.Setup = append(h.out.Setup, step)
		} else {
			entry := h.targetEntry(row.Publish)
			entry.Steps = append(entry.Steps, step)
		}
	}
	return err
}

// readTasks reads the identity's newest tasks. An open task is taken from the snapshot, which has its forecast.
func (h *historyReader) readTasks(ctx context.Context) error {
	rows, err := activation.TasksOf(ctx, h.node.DB, h.id)
	h.out.Tasks = slicesx.Map(rows, func(row *activation.Task) *pb.Task {
		i := slices.IndexFunc(h.farm.queue, func(queued *pb.Task) bool { return queued.Id == row.ID })
		if i >= 0 && row.Ended == nil {
			return h.farm.queue[i]
		}
		return h.farm.describeTask(row)
	})
	return err
}

func (h *historyReader) readSignatures(ctx context.Context) error {
	rows, err := activation.Signatures(ctx, h.node.DB, h.id)
	h.out.Signatures = slicesx.Map(rows, describeSignature)
	return err
}

func describeSignature(row *activation.Signature) *pb.Signature {
	rule, _ := signing.RuleOf(row.Slot.Kind)
	signature := &pb.Signature{
		Kind:  rule.Name,
		Slot:  row.Slot.Major,
		Round: row.Slot.Minor,
		Hash:  hex.EncodeToString(row.Hash),
	}
	if row.Refusal != "" {
		signature.Time = timestamppb.New(row.At)
		signature.Refusal = row.Refusal
	}
	return signature
}

func (h *historyReader) readRewards(ctx context.Context) error {
	filter := state.RewardFilter{Layers: state.Everything(), Node: h.id[:]}
	rows, err := state.ListRewards(ctx, h.node.DB, filter, state.Page{Limit: historyRewards, Descending: true})
	h.out.Rewards = slicesx.Map(rows, func(r *wire.Reward) *pb.Reward { return describeReward(&h.node.Network, r) })
	return err
}

func (h *historyReader) readProofs(ctx context.Context) error {
	rows, err := activation.CostsOf(ctx, h.node.DB, h.id)
	h.out.Proofs = slicesx.Map(rows, h.farm.describeProof)
	return err
}

// describeProof converts what a finished proof has cost, and names its disk if that disk is still known.
func (v *FarmView) describeProof(cost *activation.Cost) *pb.Proof {
	proof := &pb.Proof{
		Ended:   timestamppb.New(cost.Ended),
		Bytes:   cost.Bytes,
		Passes:  cost.Passes,
		Nonces:  cost.Nonces,
		K2Pow:   durationpb.New(time.Duration(cost.Solving) * time.Millisecond),
		Reading: durationpb.New(time.Duration(cost.Reading) * time.Millisecond),
		Version: cost.Version,
	}
	if disk := v.disks[cost.Disk]; disk != nil {
		proof.Disk = disk.Place
	}
	return proof
}
