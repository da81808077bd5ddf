package monitor

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The causes of lost weight. The first three are those of activation.Interruption.
const (
	halted      fate = "halted"
	stopped     fate = "stopped"
	dataMissing fate = "data_missing"

	registrationMissed fate = "registration_missed"
	noPoetProof        fate = "no_poet_proof"
	lateProof          fate = "late_proof"
	notPublished       fate = "not_published"
	slowerPoet         fate = "slower_poet"
)

// claim is the weight of an identity in a target epoch.
type claim struct {
	// weight is that of its ATX, which is published or expected.
	weight    float64
	published bool
	// lost is the weight that it lacks, for a cause.
	lost  float64
	cause fate
}

func isMissed(c claim) bool { return c.lost > 0 && !c.published }

// claims returns one for each identity. Missed ATXs have no cause yet.
func (r *incomeRows) claims(target wire.EpochID) []claim {
	out := make([]claim, len(r.steps))
	usual := 1.0
	for _, w := range r.weights {
		if w.Units > 0 && w.Target <= target {
			usual = w.Weight / w.Units
		}
	}
	_, best := r.ticksOf(target)
	for n := range r.steps {
		s := &r.steps[n]
		last := r.lastATX(s.Node, target)
		weight := cmp.Or(float64(last.Weight), float64(s.Units)*usual)
		switch {
		case s.Step == activation.StepRetired: // another node has it, or the network ignores it
		case last.Target == target:
			lost := float64(last.Weight) * float64(max(best, last.Ticks)-last.Ticks) / float64(max(last.Ticks, 1))
			out[n] = claim{weight: float64(last.Weight), published: true, lost: lost, cause: slowerPoet}
		case !r.canReach(s, target):
			out[n].lost = weight
		case r.works(s):
			out[n].weight = weight
		}
	}
	return out
}

// lastATX returns the newest up to a target epoch; the zero value if there is none.
func (r *incomeRows) lastATX(id wire.NodeID, target wire.EpochID) (last activation.LocalATX) {
	for _, a := range r.atxs[id] {
		if a.Target <= target && a.Target > last.Target {
			last = a
		}
	}
	return last
}

// nextCalendar returns the deadlines of an identity's next challenge.
func (r *incomeRows) nextCalendar(id wire.NodeID) atx.Calendar {
	st := r.scheduled[id]
	return r.schedules.Next(&st.State).Calendar(r.network)
}

// canReach reports whether an identity can still publish an ATX for a target epoch.
func (r *incomeRows) canReach(s *activation.IdentityStep, target wire.EpochID) bool {
	publish := target - 1
	next := cmp.Or(s.Publish, r.scheduled[s.Node].Pending)
	return target > r.earned.epoch &&
		(next == publish || next < publish && r.now.Before(r.nextCalendar(s.Node).RoundStart(publish)))
}

// works reports whether nothing is known that prevents an identity's next ATX.
func (r *incomeRows) works(s *activation.IdentityStep) bool {
	return s.Step != activation.StepHalted && s.Step != activation.StepStopped && !s.WrongCommitment &&
		(!s.Unavailable || s.Connected) && (len(r.keys) == 0 || r.keys[s.Node])
}

// explain finds the causes of the missed ATXs. An identity loses nothing before it has begun to work on ATXs.
func (r *incomeRows) explain(ctx context.Context, q store.Querier, target wire.EpochID, claims []claim) error {
	var missed []activation.MissedATX
	var places []int
	for n, c := range claims {
		if id := r.steps[n].Node; isMissed(c) {
			closes := r.nextCalendar(id).RoundStart(target - 1)
			missed = append(missed, activation.MissedATX{Node: id, Publish: target - 1, Closes: closes})
			places = append(places, n)
		}
	}
	if len(missed) == 0 {
		return nil
	}
	steps, err := activation.LastStepsOf(ctx, q, missed)
	for i := range steps {
		if c := &claims[places[i]]; steps[i].Begun || r.lastATX(missed[i].Node, target).Weight > 0 {
			c.cause = r.causeOf(&missed[i], &steps[i])
		} else {
			c.lost = 0
		}
	}
	return err
}

// causeOf returns what interrupted an identity before the deadline that it missed, or else the step that it was in.
func (r *incomeRows) causeOf(m *activation.MissedATX, steps *activation.LastSteps) fate {
	c := r.nextCalendar(m.Node)
	deadline := c.PublishEnds(m.Publish)
	cause := unfinished(steps.Own)
	if cause == "" {
		deadline, cause = m.Closes, cmp.Or(unfinished(steps.Earlier), registrationMissed)
	}
	for _, interruption := range []fate{halted, stopped, dataMissing} {
		if r.wasInterrupted(m.Node, interruption, deadline.Add(-c.Poet.CycleGap), deadline) {
			return interruption
		}
	}
	return cause
}

// unfinished returns the cause for a registered identity that came no further than a step; empty for other steps.
func unfinished(s activation.ReachedStep) fate {
	switch s.Step {
	case activation.StepWaitPoet:
		if s.Failed {
			return noPoetProof
		}
		return nodeDown // it would have asked for the proof
	case activation.StepProve:
		return lateProof
	case activation.StepWaitPublish, activation.StepPublish:
		return notPublished
	}
	return ""
}

func (r *incomeRows) wasInterrupted(id wire.NodeID, cause fate, from, to time.Time) bool {
	return slices.ContainsFunc(r.interruptions[id], func(i activation.Interruption) bool {
		return fate(i.Cause) == cause && i.Began.Before(to) && i.Ended.After(from)
	})
}
