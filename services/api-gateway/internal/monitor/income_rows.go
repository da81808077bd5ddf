package monitor

import (
	"cmp"
	"context"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recentATXs is how many ATXs of each identity are read: for the last, the current and the next epoch, and one before.
const recentATXs = 4

// incomeRows has everything from which the income is computed.
type incomeRows struct {
	*farmRows
	earned *earnings
	// networkWeights has the sums over all ATXs of the network, ascending by target epoch.
	networkWeights []activation.EpochWeight
	// poetRounds has the proofs of the node's PoETs, the newest first.
	poetRounds    []activation.PoetRound
	atxs          map[wire.NodeID][]activation.LocalATX
	interruptions map[wire.NodeID][]activation.Interruption
	// causes has why ATXs were missed.
	causes map[targetOf]activation.Cause
}

// targetOf is a target epoch of an identity.
type targetOf struct {
	node  wire.NodeID
	epoch wire.EpochID
}

// readFrom reads the rows for the income of a target epoch, and of all later epochs.
func (r *incomeRows) readFrom(ctx context.Context, q store.Querier, first wire.EpochID) (err error) {
	if r.networkWeights, err = activation.EpochWeights(ctx, q, first); err != nil {
		return err
	}
	if r.poetRounds, err = activation.PoetRounds(ctx, q, first); err != nil {
		return err
	}

	atxs, err := activation.LocalATXs(ctx, q, recentATXs)
	if err != nil {
		return err
	}
	r.atxs = make(map[wire.NodeID][]activation.LocalATX, len(r.steps))
	for _, row := range atxs {
		r.atxs[row.Node] = append(r.atxs[row.Node], row)
	}

	missed, err := activation.MissedATXs(ctx, q, first-1, r.earned.epoch+1, nil)
	if err != nil {
		return err
	}
	r.causes = make(map[targetOf]activation.Cause, len(missed))
	for _, row := range missed {
		r.causes[targetOf{row.Node, row.Publish + 1}] = row.Cause
	}

	r.interruptions, err = activation.Interruptions(ctx, q, r.epochStart(first))
	return err
}

func (r *incomeRows) epochStart(epoch wire.EpochID) time.Time {
	return r.network.Clock().Start(r.network.FirstLayer(epoch))
}

// networkWeight returns the sums over the known ATXs for a target epoch; the zero value if there are none.
func (r *incomeRows) networkWeight(target wire.EpochID) activation.EpochWeight {
	for _, sums := range r.networkWeights {
		if sums.Target == target {
			return sums
		}
	}
	return activation.EpochWeight{}
}

// lastATX returns an identity's newest ATX up to a target epoch; the zero value if there is none.
func (r *incomeRows) lastATX(id wire.NodeID, target wire.EpochID) (last activation.LocalATX) {
	for _, candidate := range r.atxs[id] {
		if candidate.Target <= target && candidate.Target > last.Target {
			last = candidate
		}
	}
	return last
}

// ticksOf returns the network's mean ticks for a target epoch. best is the highest among that mean and the ticks of the
// node's PoETs. The network's maximum would be no fair measure: a PoET that runs for two epochs has twice the ticks.
func (r *incomeRows) ticksOf(target wire.EpochID) (mean, best uint64) {
	if sums := r.networkWeight(target); sums.Units > 0 {
		mean = uint64(sums.Weight / sums.Units)
	}
	best = mean
	for _, round := range r.poetRounds {
		if round.Target == target {
			best = max(best, round.Ticks)
		}
	}
	return mean, best
}

// describePoets returns the newest round of each PoET, with the most ticks first.
func (r *incomeRows) describePoets() (newest []*pb.PoetRound) {
	seen := make(map[string]bool)
	for _, row := range r.poetRounds {
		if seen[row.Poet] {
			continue
		}
		seen[row.Poet] = true
		round := &pb.PoetRound{Poet: row.Poet, Epoch: uint32(row.Target), Ticks: row.Ticks}
		round.NetworkTicks, round.BestTicks = r.ticksOf(row.Target)
		newest = append(newest, round)
	}
	slices.SortStableFunc(newest, func(a, b *pb.PoetRound) int { return cmp.Compare(b.Ticks, a.Ticks) })
	return newest
}
