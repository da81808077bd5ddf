package monitor

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
)

// fewIdentities is the most identities that a status lists.
const fewIdentities = 32

// addTotals sums up all identities, and summarizes the identities in each state. If they are few, it also keeps the
// step of each identity for the status.
func (v *FarmView) addTotals() {
	totals := &pb.Totals{Identities: uint32(len(v.identities)), Eligibilities: new(pb.Eligibilities)}
	byState := make(map[pb.IdentityState][]*pb.IdentityStep)
	for i, identity := range v.identities {
		totals.Units += uint64(identity.Units)
		totals.Bytes += identity.Data.Done * post.LabelSize
		totals.LastRewardLayer = max(totals.LastRewardLayer, identity.LastReward.GetLayer())
		addEligibilities(totals.Eligibilities, identity.Eligibilities)

		step := describeStep(identity, &v.rows.steps[i], v.rows.now)
		byState[identity.State] = append(byState[identity.State], step)
		if len(v.identities) <= fewIdentities {
			v.steps = append(v.steps, step)
		}
	}
	for _, name := range activation.States {
		if steps := byState[stateOf(name)]; len(steps) > 0 {
			totals.States = append(totals.States, summarize(steps))
		}
	}
	v.totals = totals
}

// describeStep estimates how far an identity is in its step: by labels while it initializes, and otherwise by time.
func describeStep(identity *pb.Identity, step *activation.IdentityStep, now time.Time) *pb.IdentityStep {
	out := &pb.IdentityStep{
		Id:           identity.Id,
		Name:         identity.Name,
		State:        identity.State,
		Note:         identity.Note,
		PublishEpoch: uint32(step.Publish),
	}
	hasExpectedEnd := step.Step != activation.StepNoKey && step.Until.After(step.Since)
	switch {
	case step.Step == activation.StepInit && identity.Data.Total > 0:
		written := float64(identity.Data.Done) / float64(identity.Data.Total)
		out.Until = identity.Data.Eta
		out.StepDone = new(min(written, 1))
	case hasExpectedEnd:
		elapsed := float64(now.Sub(step.Since)) / float64(step.Until.Sub(step.Since))
		out.Until = timestamppb.New(step.Until)
		out.StepDone = new(clamp(elapsed, 0, 1))
	}
	return out
}

// summarize describes identities that are in the same state: by their highest publish epoch, their first note, their
// latest end, and the mean progress of the identities that have an estimate.
func summarize(steps []*pb.IdentityStep) *pb.StateCount {
	summary := &pb.StateCount{State: steps[0].State, Identities: uint32(len(steps))}
	var estimates, sumDone float64
	for _, step := range steps {
		summary.PublishEpoch = max(summary.PublishEpoch, step.PublishEpoch)
		summary.Note = cmp.Or(summary.Note, step.Note)
		if step.Until.GetSeconds() > summary.Until.GetSeconds() {
			summary.Until = step.Until
		}
		if step.StepDone != nil {
			estimates++
			sumDone += *step.StepDone
		}
	}
	if estimates > 0 {
		summary.StepDone = new(sumDone / estimates)
	}
	return summary
}
