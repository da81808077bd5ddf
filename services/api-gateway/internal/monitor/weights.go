package monitor

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/missed"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// identityWeight is the weight that an identity has, and the weight that it has lost, in a target epoch.
type identityWeight struct {
	// weight is the weight of its ATX. It is an estimate until the ATX is published.
	weight    float64
	published bool
	// lost is the weight that it would have in addition, but for cause.
	lost  float64
	cause outcome
}

// missedATX reports whether the identity has lost the whole epoch.
func (w identityWeight) missedATX() bool { return w.lost > 0 && !w.published }

// weightsIn returns the weight of each identity in a target epoch, in the order of r.steps. An identity that is
// blocked, but still has time, has neither weight nor a loss. A missed ATX counts once activation has stored its cause.
func (r *incomeRows) weightsIn(target wire.EpochID) []identityWeight {
	usualTicks := r.usualTicks(target)
	_, bestTicks := r.ticksOf(target)
	weights := make([]identityWeight, len(r.steps))
	for i := range r.steps {
		step := &r.steps[i]
		if step.Step == activation.StepRetired { // another node has it, or the network ignores it
			continue
		}
		last := r.lastATX(step.Node, target)
		estimate := cmp.Or(float64(last.Weight), float64(step.Units)*usualTicks)
		switch {
		case last.Target == target:
			weights[i] = publishedWeight(last, bestTicks)
		case !r.canStillPublish(step, target):
			if cause, isStored := r.causes[targetOf{step.Node, target}]; isStored {
				weights[i] = identityWeight{lost: estimate, cause: outcome(cause)}
			}
		case !r.isBlocked(step):
			weights[i] = identityWeight{weight: estimate}
		}
	}
	return weights
}

// publishedWeight returns the weight of an ATX. What the best PoET would have added counts as lost.
func publishedWeight(row activation.LocalATX, bestTicks uint64) identityWeight {
	missingTicks := saturatingSub(bestTicks, row.Ticks)
	lost := float64(row.Weight) * float64(missingTicks) / float64(max(row.Ticks, 1))
	return identityWeight{weight: float64(row.Weight), published: true, lost: lost, cause: slowerPoet}
}

// usualTicks returns the network's mean ticks in the newest epoch up to target that has ATXs, or 1 if no epoch has.
func (r *incomeRows) usualTicks(target wire.EpochID) float64 {
	for _, sums := range slices.Backward(r.networkWeights) {
		if sums.Units > 0 && sums.Target <= target {
			return sums.Weight / sums.Units
		}
	}
	return 1
}

// canStillPublish reports whether an identity works on the ATX for a future epoch, or can still register for it.
func (r *incomeRows) canStillPublish(step *activation.IdentityStep, target wire.EpochID) bool {
	calendar := r.nextScheduleOf(step.Node).Calendar(r.network)
	return missed.CanPublish(step, r.scheduled[step.Node].Pending, target-1, calendar, r.now)
}

// isBlocked reports whether something is known that prevents an identity's next ATX.
func (r *incomeRows) isBlocked(step *activation.IdentityStep) bool {
	turnedOff := step.Step == activation.StepHalted || step.Step == activation.StepStopped
	cannotProve := step.WrongCommitment || isDataUnavailable(step)
	return turnedOff || cannotProve || r.isKeyMissing(step.Node)
}
