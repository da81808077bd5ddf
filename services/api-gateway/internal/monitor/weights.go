package monitor

import (
	"cmp"
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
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
// blocked, but still has time, has neither weight nor a loss. The causes of missed ATXs are left to explainMissedATXs.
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
			weights[i] = identityWeight{lost: estimate}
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

// nextCalendar returns the times of the schedule of an identity's next registration.
func (r *incomeRows) nextCalendar(id wire.NodeID) atx.Calendar {
	return r.nextScheduleOf(id).Calendar(r.network)
}

// canStillPublish reports whether an identity works on the ATX for a future epoch, or can still register for it.
func (r *incomeRows) canStillPublish(step *activation.IdentityStep, target wire.EpochID) bool {
	if target <= r.earned.epoch {
		return false
	}
	publish := target - 1
	worksOn := cmp.Or(step.Publish, r.scheduled[step.Node].Pending)
	if worksOn == publish {
		return true
	}
	return worksOn < publish && r.now.Before(r.nextCalendar(step.Node).RoundStart(publish))
}

// isBlocked reports whether something is known that prevents an identity's next ATX.
func (r *incomeRows) isBlocked(step *activation.IdentityStep) bool {
	turnedOff := step.Step == activation.StepHalted || step.Step == activation.StepStopped
	cannotProve := step.WrongCommitment || isDataUnavailable(step)
	return turnedOff || cannotProve || r.isKeyMissing(step.Node)
}

// explainMissedATXs sets the cause of each missed ATX in weights, from the history of the identity's steps. It clears
// the loss of a new identity, which had not begun to work on ATXs by then.
func (r *incomeRows) explainMissedATXs(
	ctx context.Context, q store.Querier, target wire.EpochID, weights []identityWeight,
) error {
	publish := target - 1
	var missed []activation.MissedATX
	var unexplained []*identityWeight // in the order of missed
	for i := range weights {
		if weights[i].missedATX() {
			id := r.steps[i].Node
			closes := r.nextCalendar(id).RoundStart(publish)
			missed = append(missed, activation.MissedATX{Node: id, Publish: publish, Closes: closes})
			unexplained = append(unexplained, &weights[i])
		}
	}
	if len(missed) == 0 {
		return nil
	}
	histories, err := activation.LastStepsOf(ctx, q, missed)
	if err != nil {
		return err
	}
	for i := range histories {
		isNew := !histories[i].Begun && r.lastATX(missed[i].Node, target).Weight == 0
		if isNew {
			unexplained[i].lost = 0
		} else {
			unexplained[i].cause = r.whyMissed(&missed[i], &histories[i])
		}
	}
	return nil
}

// whyMissed returns why an identity has missed an ATX. That is an interruption shortly before the missed deadline if
// there was one, and otherwise the step in which the identity was stuck.
func (r *incomeRows) whyMissed(missed *activation.MissedATX, history *activation.LastSteps) outcome {
	calendar := r.nextCalendar(missed.Node)
	cause := whyStuckAfterRegistration(history.Own)
	missedDeadline := calendar.PublishEnds(missed.Publish)
	if cause == "" { // it never registered, perhaps because it was still stuck in its previous ATX
		cause = cmp.Or(whyStuckAfterRegistration(history.Earlier), registrationMissed)
		missedDeadline = missed.Closes
	}
	// An interruption counts if it overlaps the last cycle gap before the missed deadline.
	for _, interruption := range []outcome{halted, stopped, dataMissing} {
		if r.wasInterrupted(missed.Node, interruption, missedDeadline.Add(-calendar.Poet.CycleGap), missedDeadline) {
			return interruption
		}
	}
	return cause
}

// whyStuckAfterRegistration returns the cause for an identity that came no further than a step. It returns nothing for
// a step that is not between the registration and the published ATX.
func whyStuckAfterRegistration(last activation.ReachedStep) outcome {
	switch last.Step {
	case activation.StepWaitPoet:
		if last.Failed {
			return noPoetProof
		}
		return nodeDown // a running node would have asked for the PoET's proof
	case activation.StepProve:
		return lateProof
	case activation.StepWaitPublish, activation.StepPublish:
		return notPublished
	default:
		return ""
	}
}
