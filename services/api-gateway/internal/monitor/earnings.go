package monitor

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// rewardEpochs is how many epochs of rewards are summed up.
	rewardEpochs = 24
	// An epoch is settled when its last layer is final. Its sums are then cached for settledTTL.
	settledTTL = time.Hour
)

// earnings is the part of a snapshot that changes with layers.
type earnings struct {
	// epoch is the current epoch, and weights has the weight of each identity in it.
	epoch   wire.EpochID
	weights map[wire.NodeID]uint64
	// paidUntil is a layer up to which no further reward can come.
	paidUntil   wire.LayerID
	lastRewards map[wire.NodeID]*pb.Reward
	// paid has the rewards of the last rewardEpochs, ascending.
	paid          []epochRewards
	eligibilities map[wire.EpochID]epochEligibilities
	// recentLosses has the last lost eligibility of each identity, within problems.RecentLayers.
	recentLosses map[wire.NodeID]loss
	// coinbases are sorted by their rewards. Their balances are not set.
	coinbases []*pb.Coinbase
	income    income
}

// epochRewards has the sums of the rewards that local identities got in an epoch.
type epochRewards struct {
	epoch      wire.EpochID
	total      uint64
	byCoinbase map[wire.Address]uint64
	// byIdentity is filled only for the last and the current epoch, because the income needs no others.
	byIdentity map[wire.NodeID]uint64
	// The sums may be reused until they expire, if the number of identities is still the same, and so is the hash of
	// the history up to the end of the epoch.
	identities int
	history    wire.Hash32
	expires    time.Time
}

// readEarnings reads the rewards and the eligibilities of the local identities. It reuses the settled epochs of cached.
// The income and the weights are left to readIncome.
func readEarnings(ctx context.Context, n *node.Node, cached *earnings, identities int) (*earnings, error) {
	layer := n.CurrentLayer()
	earned := &earnings{
		epoch:         n.Network.Epoch(layer),
		weights:       make(map[wire.NodeID]uint64, identities),
		lastRewards:   make(map[wire.NodeID]*pb.Reward, identities),
		eligibilities: make(map[wire.EpochID]epochEligibilities),
		recentLosses:  make(map[wire.NodeID]loss),
	}
	if err := earned.readRewards(ctx, n, cached, identities); err != nil {
		return nil, err
	}
	if err := earned.readEligibilities(ctx, n, layer, cached); err != nil {
		return nil, err
	}
	lastRewards, err := state.LastRewards(ctx, n.DB)
	if err != nil {
		return nil, err
	}
	for _, reward := range lastRewards {
		earned.lastRewards[reward.SmesherID] = describeReward(&n.Network, &reward)
		earned.paidUntil = max(earned.paidUntil, reward.Layer)
	}
	configured, err := activation.Coinbases(ctx, n.DB)
	if err != nil {
		return nil, err
	}
	earned.coinbases = earned.perCoinbase(n, configured)
	return earned, nil
}

// readRewards sums up the rewards of each of the last epochs, unless cached has valid sums for that epoch.
func (e *earnings) readRewards(ctx context.Context, n *node.Node, cached *earnings, identities int) error {
	applied, _, err := state.LastApplied(ctx, n.DB)
	if err != nil {
		return err
	}
	e.paidUntil = applied
	first := saturatingSub(e.epoch, rewardEpochs-1)
	hashes, err := settledHashes(ctx, n, first, e.epoch)
	if err != nil {
		return err
	}
	for epoch := first; epoch <= e.epoch; epoch++ {
		history, settled := hashes[layersOf(&n.Network, epoch).To]
		old := cached.paidIn(epoch)
		isUnchanged := old.identities == identities && old.history == history
		if isUnchanged && time.Now().Before(old.expires) {
			e.paid = append(e.paid, old)
			continue
		}
		sums, err := e.sumRewards(ctx, n, epoch)
		if err != nil {
			return err
		}
		if settled {
			sums.identities = identities
			sums.history = history
			sums.expires = time.Now().Add(settledTTL)
		}
		e.paid = append(e.paid, sums)
	}
	return nil
}

// settledHashes returns the aggregated hash of the last layer of each settled epoch in a range.
func settledHashes(ctx context.Context, n *node.Node, first, last wire.EpochID) (map[wire.LayerID]wire.Hash32, error) {
	finality, err := n.Finality(ctx, n.DB)
	if err != nil {
		return nil, err
	}
	var ends []wire.LayerID
	for epoch := first; epoch <= last; epoch++ {
		if end := layersOf(&n.Network, epoch).To; end <= finality.Final {
			ends = append(ends, end)
		}
	}
	return consensus.AggregatedHashesOf(ctx, n.DB, ends)
}

// sumRewards reads what the local identities earned in an epoch.
func (e *earnings) sumRewards(ctx context.Context, n *node.Node, epoch wire.EpochID) (epochRewards, error) {
	rows, err := state.LocalEarnings(ctx, n.DB, layersOf(&n.Network, epoch))
	if err != nil {
		return epochRewards{}, err
	}
	sums := epochRewards{
		epoch:      epoch,
		byCoinbase: make(map[wire.Address]uint64),
		byIdentity: make(map[wire.NodeID]uint64),
	}
	isLastOrCurrent := epoch+1 >= e.epoch
	for _, row := range rows {
		sums.total += row.Amount
		sums.byCoinbase[row.Coinbase] += row.Amount
		if isLastOrCurrent {
			sums.byIdentity[row.Node] += row.Amount
		}
	}
	return sums, nil
}

// paidIn returns the rewards of an epoch; the zero value for an epoch that has not begun.
func (e *earnings) paidIn(epoch wire.EpochID) epochRewards {
	for _, sums := range e.paid {
		if sums.epoch == epoch {
			return sums
		}
	}
	return epochRewards{}
}

func (e *earnings) perEpoch() []*pb.EpochRewards {
	return slicesx.Map(e.paid, func(sums *epochRewards) *pb.EpochRewards {
		return &pb.EpochRewards{Epoch: uint32(sums.epoch), Amount: sums.total}
	})
}

func describeReward(n *network.Params, r *wire.Reward) *pb.Reward {
	return &pb.Reward{Layer: uint32(r.Layer), Amount: r.TotalReward, Time: timestamppb.New(n.Clock().Start(r.Layer))}
}
