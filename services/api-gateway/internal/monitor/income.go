package monitor

import (
	"context"
	"slices"
	"sync"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// firstPaidEpoch is the first epoch that ATXs can have as their target.
const firstPaidEpoch = 2

var issuance = sync.OnceValue(rewards.NewSchedule)

// income is what the identities earn and lose in the epochs around the current epoch (docs/design/services.md).
type income struct {
	byIdentity map[wire.NodeID][]*pb.Income
	total      []*pb.Income
	// entitled has what each identity would get in this epoch and the next if no local identity lost anything.
	entitled map[targetOf]uint64
	poets    []*pb.PoetRound
}

// readIncome computes the income of the last, the current and the next epoch. It adds the epoch after those as soon as
// an identity has missed it, which one late proof can cause.
//
// farm must have been read before the call. Otherwise a step could be past an ATX that we have not read, and that ATX
// would count as missed.
func (e *earnings) readIncome(ctx context.Context, q store.Querier, farm *farmRows) error {
	first := max(saturatingSub(e.epoch, 1), firstPaidEpoch)
	afterNext := e.epoch + 2
	rows := &incomeRows{farmRows: farm, earned: e}
	if err := rows.readFrom(ctx, q, first); err != nil {
		return err
	}
	e.setCurrentWeights(rows.atxs)
	e.income = income{
		byIdentity: make(map[wire.NodeID][]*pb.Income, len(farm.steps)),
		entitled:   make(map[targetOf]uint64, 2*len(farm.steps)),
		poets:      rows.describePoets(),
	}
	for target := first; target <= afterNext; target++ {
		weights := rows.weightsIn(target)
		if target == afterNext && !slices.ContainsFunc(weights, identityWeight.missedATX) {
			break
		}
		incomes, entitled := rows.incomesIn(target, weights)
		e.income.total = append(e.income.total, sumIncomes(target, incomes))
		for i := range incomes {
			id := farm.steps[i].Node
			e.income.byIdentity[id] = append(e.income.byIdentity[id], incomes[i])
			if target == e.epoch || target == e.epoch+1 {
				e.income.entitled[targetOf{id, target}] = uint64(entitled[i])
			}
		}
	}
	return nil
}

func (e *earnings) setCurrentWeights(atxs map[wire.NodeID][]activation.LocalATX) {
	for id, recent := range atxs {
		for _, row := range recent {
			if row.Target == e.epoch {
				e.weights[id] = row.Weight
			}
		}
	}
}

// subsidyOf returns the subsidy that an epoch pays after a layer. With the layer 0, that is its whole subsidy.
func subsidyOf(n *network.Params, epoch wire.EpochID, after wire.LayerID) float64 {
	firstCounted := max(after, n.EffectiveGenesis()) + 1
	from := max(n.FirstLayer(epoch), firstCounted)
	to := max(n.FirstLayer(epoch+1), firstCounted)
	origin := n.FirstEffectiveGenesis() // the issuance counts its layers from here
	return float64(issuance().Between(uint32(from-origin), uint32(to-origin)))
}

// incomesIn returns the income of each identity in a target epoch, in the order of weights. An identity is entitled to
// the share of the epoch's subsidy that it would have if no local identity had lost any weight.
func (r *incomeRows) incomesIn(target wire.EpochID, weights []identityWeight) (_ []*pb.Income, entitled []float64) {
	const wholeEpoch = 0
	subsidy := subsidyOf(r.network, target, wholeEpoch)
	totalWeight, totalWithLost := r.totalWeights(target, weights)
	worthOfWeight := subsidy / totalWithLost
	paid := r.earned.paidIn(target).byIdentity

	incomes := make([]*pb.Income, len(weights))
	pending := make([]float64, len(weights))
	entitled = make([]float64, len(weights))
	var totalEntitled, totalPending float64
	for i, w := range weights {
		id := r.steps[i].Node
		incomes[i] = &pb.Income{Epoch: uint32(target), Paid: paid[id]}
		pendingWorth := r.splitWorth(incomes[i], id, worthOfWeight*w.weight)
		addLostIncome(incomes[i], w.cause, uint64(worthOfWeight*w.lost))
		entitled[i] = worthOfWeight * (w.weight + w.lost)
		totalEntitled += entitled[i]

		// The layers to come divide their subsidy only among the weight that exists.
		pending[i] = pendingWorth * totalWithLost / totalWeight
		totalPending += pending[i]
	}

	// A layer pays its subsidy once, however many eligibilities it has. So we expect no more than the epoch has left.
	subsidyLeft := subsidyOf(r.network, target, r.earned.paidUntil)
	payableShare := min(subsidyLeft/max(totalPending, 1), 1)
	for i := range incomes {
		incomes[i].Expected = incomes[i].Paid + uint64(pending[i]*payableShare)
	}

	share := shareReallyLost(sumIncomes(target, incomes), totalEntitled, subsidy)
	for _, each := range incomes {
		scaleLosses(each, share)
	}
	return incomes, entitled
}

// totalWeights estimates the weight of the whole network in a target epoch, including the local ATXs that are still to
// come. withLost also includes the weight that local identities have lost. Both are at least 1.
func (r *incomeRows) totalWeights(target wire.EpochID, local []identityWeight) (total, withLost float64) {
	total = r.networkWeight(target).Weight
	projected := r.projectedWeight(target)
	var lost float64
	for i, w := range local {
		lost += w.lost
		if !w.published {
			total += w.weight
		}
		if w.missedATX() { // the projection assumes that this identity repeats its current weight
			projected -= float64(r.earned.weights[r.steps[i].Node])
		}
	}
	total = max(total, projected)
	return max(total, 1), max(total+lost, 1)
}

// projectedWeight estimates the network's weight in a future epoch, most of whose ATXs may be still to come. It assumes
// that the network keeps its current size. It returns 0 for other epochs.
func (r *incomeRows) projectedWeight(target wire.EpochID) float64 {
	current := r.networkWeight(r.earned.epoch)
	if target <= r.earned.epoch || current.Units == 0 {
		return 0
	}
	known := r.networkWeight(target)
	shareToCome := max(0, 1-known.Units/current.Units) // by units, because the ticks differ between epochs
	return known.Weight + current.Weight*shareToCome
}

// splitWorth divides the worth of an identity's ATX evenly among its eligibilities. It adds the worth of the lost
// eligibilities to out, and returns the worth of the pending eligibilities.
func (r *incomeRows) splitWorth(out *pb.Income, id wire.NodeID, worth float64) (pending float64) {
	target := wire.EpochID(out.Epoch)
	counts := r.earned.eligibilities[target].byIdentity[id]
	if counts.GetTotal() == 0 {
		return r.splitWorthByTime(out, id, worth)
	}
	worthOf := func(count uint32) float64 { return worth * float64(count) / float64(counts.Total) }
	for _, lost := range counts.Losses {
		addLostIncome(out, r.rootCause(id, target, outcome(lost.Reason)), uint64(worthOf(lost.Count)))
	}
	return worthOf(counts.Pending)
}

// splitWorthByTime is splitWorth for an identity whose eligibilities are not computed. The part of the epoch that has
// passed is lost, and the rest is pending.
func (r *incomeRows) splitWorthByTime(out *pb.Income, id wire.NodeID, worth float64) (pending float64) {
	target := wire.EpochID(out.Epoch)
	layers := layersOf(r.network, target)
	now := clamp(r.network.Clock().LayerAt(r.now), layers.From, layers.To+1)
	passed := float64(now-layers.From) / float64(r.network.LayersPerEpoch)
	if out.Paid == 0 { // otherwise the identity has proposed on another node, and has lost nothing
		cause := r.rootCause(id, target, r.earned.eligibilities[target].whyNotComputed)
		addLostIncome(out, cause, uint64(worth*passed))
	}
	return worth * (1 - passed)
}

// rootCause replaces the reason notSigned by halted if the identity was halted in that epoch.
func (r *incomeRows) rootCause(id wire.NodeID, epoch wire.EpochID, reason outcome) outcome {
	from, to := r.epochStart(epoch), r.epochStart(epoch+1)
	if reason == notSigned && activation.WasInterrupted(r.interruptions[id], activation.Halted, from, to) {
		return halted
	}
	return reason
}
