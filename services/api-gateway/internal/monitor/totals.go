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

// stepOf estimates how far an identity is in its step: by labels while it initializes, else by time.
func stepOf(i *pb.Identity, s *activation.IdentityStep, now time.Time) *pb.IdentityStep {
	out := &pb.IdentityStep{Id: i.Id, Name: i.Name, State: i.State, Note: i.Note, PublishEpoch: uint32(s.Publish)}
	switch {
	case s.Step == activation.StepInit && i.Data.Total > 0:
		out.Until = i.Data.Eta
		out.StepDone = new(min(float64(i.Data.Done)/float64(i.Data.Total), 1))
	case s.Step != activation.StepNoKey && s.Until.After(s.Since):
		done := float64(now.Sub(s.Since)) / float64(s.Until.Sub(s.Since))
		out.Until = timestamppb.New(s.Until)
		out.StepDone = new(min(max(done, 0), 1))
	}
	return out
}

func (v *Inventory) sum() {
	t := &pb.Totals{Identities: uint32(len(v.identities)), Eligibilities: new(pb.Eligibilities)}
	byState := make(map[pb.IdentityState][]*pb.IdentityStep)
	for n, i := range v.identities {
		step := stepOf(i, &v.facts.steps[n], v.facts.now)
		byState[i.State] = append(byState[i.State], step)
		if len(v.identities) <= fewIdentities {
			v.steps = append(v.steps, step)
		}
		t.Units += uint64(i.Units)
		t.Bytes += i.Data.Done * post.LabelSize
		addEligibilities(t.Eligibilities, i.Eligibilities)
		t.LastRewardLayer = max(t.LastRewardLayer, i.LastReward.GetLayer())
	}
	for _, s := range activation.States {
		if all := byState[stateOf(s)]; len(all) > 0 {
			t.States = append(t.States, summarize(all))
		}
	}
	v.totals = t
}

// summarize describes identities that are in the same state.
func summarize(all []*pb.IdentityStep) *pb.StateCount {
	c := &pb.StateCount{State: all[0].State, Identities: uint32(len(all))}
	var estimates, done float64
	for _, i := range all {
		c.PublishEpoch = max(c.PublishEpoch, i.PublishEpoch)
		c.Note = cmp.Or(c.Note, i.Note)
		if i.Until.GetSeconds() > c.Until.GetSeconds() {
			c.Until = i.Until
		}
		if i.StepDone != nil {
			estimates, done = estimates+1, done+*i.StepDone
		}
	}
	if estimates > 0 {
		c.StepDone = new(done / estimates)
	}
	return c
}
