package monitor

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// addStepless adds the identities with options that have no step: those that were just imported, and retired ones
// whose keys are not loaded. The Kubernetes operator must know of their data and their retirement.
func (f *facts) addStepless() {
	listed := make(map[wire.NodeID]bool, len(f.steps))
	for i := range f.steps {
		listed[f.steps[i].Node] = true
	}
	for i := range f.details {
		switch d := &f.details[i]; {
		case listed[d.Node], d.KeyFile == "":
		case d.Signing.State().Works():
			f.steps = append(f.steps, activation.IdentityStep{Node: d.Node, Name: d.KeyFile,
				Step: activation.StepPending})
		default:
			f.steps = append(f.steps, activation.IdentityStep{
				Node: d.Node, Name: d.KeyFile, Step: activation.Step(d.Signing.State()), Message: d.Signing.Message(),
			})
		}
	}
	slices.SortFunc(f.steps, func(a, b activation.IdentityStep) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), bytes.Compare(a.Node[:], b.Node[:]))
	})
}

// addDetails completes the identities with what a client needs that manages their keys and disks.
func (v *Inventory) addDetails() {
	f := v.facts
	for i := range f.details {
		if at, ok := v.index[f.details[i].Node]; ok {
			f.describe(v.identities[at], &f.steps[at], &f.details[i])
			v.locate(v.identities[at].Storage, &f.steps[at], &f.details[i])
		}
	}
	first := make(map[wire.NodeID]*activation.Task)
	for i := range f.tasks {
		t := &f.tasks[i]
		if other := first[t.Node]; t.Ended == nil && t.Kind.OnDisk() && (other == nil || t.Kind < other.Kind) {
			first[t.Node] = t
		}
	}
	for id, t := range first {
		if data := v.Identity(id).GetStorage(); data != nil {
			data.Task = &pb.OpenTask{Kind: t.Kind.String(), Running: f.stateOf(t) == running}
			if t.Delayed { // the error of a task whose worker was stopped is no failure
				data.Task.Error = t.Error
			}
		}
	}
}

func (f *facts) describe(i *pb.Identity, s *activation.IdentityStep, d *activation.LocalDetails) {
	i.Options = node.OptionsToAPI(&d.Options, f.network.HRP)
	if s.Since.IsZero() {
		i.Since = nil
	}
	i.ReplicasWithoutKey = f.copies.Replicas - f.copies.Loaded[d.Node]
	i.Signing = &pb.Signing{
		State: pb.SigningStateOf(string(d.Signing.State())), Reason: d.Signing.String(), Message: d.Signing.Message(),
	}
	i.Storage = &pb.Storage{
		Begun: d.Disk != "", Complete: d.DataComplete, Error: d.DataError, Checked: stamp(d.Checked),
	}
	if d.Weight > 0 {
		i.LastAtx = &pb.PublishedATX{Epoch: uint32(d.Published), Weight: d.Weight}
	}
	if broken := s.Step == activation.StepHalted && d.Signing.State().Works(); broken ||
		!s.Step.Silent() && !s.Unavailable {
		i.Failure = s.Message
	}
	if s.Step == activation.StepWaitPoet || s.Step == activation.StepProve {
		c := f.calendarOf(s.Node)
		opens := c.RoundEnds(s.Publish)
		closes := c.RoundStart(s.Publish + 1)
		i.CycleGap = &pb.CycleGap{Opens: timestamppb.New(opens), Closes: timestamppb.New(closes)}
	}
}

// stateOf returns the value that the API has for a stored state.
func stateOf(step activation.Step) pb.IdentityState { return pb.IdentityStateOf(string(step)) }
