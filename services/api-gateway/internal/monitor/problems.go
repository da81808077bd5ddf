package monitor

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// causes are the problems of identities, the worst first.
var causes = []*problems.Problem{
	problems.GuardRefusal, problems.IdentityMalicious, problems.SigningHalted, problems.ChainBroken,
	problems.KeyMissing,
	problems.IdentityWithoutLease, problems.WrongCommitment,
	problems.PostDataUnavailable, problems.RegistrationMissing, problems.ATXNotPublished, problems.TaskWithoutWorker,
	problems.NoRoomForData,
	problems.ProofsLate, problems.ATXMissed, problems.IdleKeyMissing, problems.TaskFailed, problems.TaskStalled,
	problems.StepFailing, problems.ScheduleUnknown, problems.ATXMissedEarlier, problems.EligibilitiesLost,
	problems.KeyNotCopied,
}

// finding is the problem of one identity.
type finding struct {
	identity *pb.Identity
	note     string
	// For the problem's summary. Without a duration, its value is the number of findings.
	duration *time.Duration
	subject  string
}

// findings are by cause.
type findings map[*problems.Problem][]finding

func (all findings) add(cause *problems.Problem, f finding) {
	if f.identity != nil {
		all[cause] = append(all[cause], f)
	}
}

// findProblems makes one problem of each cause, and gives each identity the note of its worst.
func (v *Inventory) findProblems() {
	all := make(findings)
	signsFrom := v.facts.signsFrom()
	for i := range v.identities {
		v.checkStep(all, &v.facts.steps[i], v.identities[i], signsFrom[v.facts.steps[i].Node])
	}
	v.checkIncidents(all)
	v.checkTasks(all)
	for _, cause := range causes {
		if found := all[cause]; len(found) > 0 {
			v.problems = append(v.problems, problemOf(cause, found))
		}
		for _, f := range all[cause] {
			f.identity.Note = cmp.Or(f.identity.Note, f.note)
		}
	}
	v.checkMachines()
	v.checkGaps()
}

func problemOf(cause *problems.Problem, found []finding) problem {
	first := found[0]
	p := problemAt(cause, "", first.identity.Name+": "+first.note)
	p.Subject = first.subject
	p.Value = float64(len(found))
	p.page = "/identities/" + first.identity.Id
	if first.duration != nil {
		p.Value = max(0, first.duration.Seconds())
	}
	if p.size = len(found); p.size > 1 {
		p.detail = fmt.Sprintf("%s (and %d more)", p.detail, len(found)-1)
		p.page = "/identities?state=" + Attention
	}
	return p
}

// signsFrom returns when each identity can sign at the earliest. It waits for that on purpose, and tries once a layer.
func (f *facts) signsFrom() map[wire.NodeID]time.Time {
	from := make(map[wire.NodeID]time.Time, len(f.details))
	for i := range f.details {
		d := &f.details[i]
		since := d.SigningSince
		if d.Signing.State() == signing.Listening {
			since = f.now
		}
		from[d.Node] = since.Add(f.network.LayerDuration)
	}
	return from
}

func (v *Inventory) checkStep(all findings, s *activation.IdentityStep, i *pb.Identity, signsFrom time.Time) {
	f := v.facts
	epoch := f.network.LayerDuration.Seconds() * float64(f.network.LayersPerEpoch)
	listens := s.Step == activation.StepPublish && f.now.Before(signsFrom)
	switch {
	case s.Step == activation.StepNoKey:
		cause := problems.KeyMissing
		if i.Weight == 0 {
			cause = problems.IdleKeyMissing
		}
		all.add(cause, finding{identity: i, note: "no running activation has its key"})
		return
	case s.Step == activation.StepHalted && i.Failure != "":
		all.add(problems.ChainBroken, finding{identity: i, note: s.Message})
		return
	case s.Step == activation.StepHalted:
		all.add(problems.SigningHalted, finding{identity: i, note: s.Message, subject: i.Signing.GetReason()})
		return
	case s.Step == activation.StepRetired:
		if i.Signing.GetReason() == signing.Malicious.String() {
			all.add(problems.IdentityMalicious, finding{identity: i, note: s.Message})
		}
		return
	case s.WrongCommitment:
		all.add(problems.WrongCommitment, finding{identity: i, note: s.Message})
	case s.Unavailable && !s.Connected:
		all.add(problems.PostDataUnavailable, finding{identity: i, note: s.Message})
	case s.Message != "" && !listens:
		all.add(problems.StepFailing, finding{identity: i, note: s.Message})
	}
	if s.Publish > 0 && s.Step != activation.StepPublished {
		c := f.calendarOf(s.Node)
		left := c.RoundStart(s.Publish).Sub(f.now)
		overdue := s.Message != "" || left < c.Poet.GracePeriod/4
		if s.Step == activation.StepRegister && left.Seconds() < epoch*problems.RegistrationShare && overdue {
			note := cmp.Or(s.Message, "not registered yet")
			all.add(problems.RegistrationMissing, finding{identity: i, note: note, duration: new(left)})
		}
		// An identity that listens still registers, so only the end of the epoch matters.
		if isATXLate(c, s, f.now) && (!listens || c.PublishEnds(s.Publish).Sub(f.now) < c.Poet.CycleGap) {
			left := atxDue(c, s.Publish, f.now).Sub(f.now)
			note := cmp.Or(s.Message, "its ATX is not published yet")
			all.add(problems.ATXNotPublished, finding{identity: i, note: note, duration: new(left)})
		}
	}
	v.checkSchedule(all, s.Node, i)
	if f.copies.Loaded[s.Node] < f.copies.Replicas {
		all.add(problems.KeyNotCopied, finding{identity: i, note: "a replica of activation lacks its key"})
	}
	if l, ok := f.earnings.recentLosses[s.Node]; ok && f.network.Clock().Start(l.layer).After(signsFrom) {
		note := fmt.Sprintf("no reward in layer %d: %s", l.layer, strings.ReplaceAll(string(l.reason), "_", " "))
		all.add(problems.EligibilitiesLost, finding{identity: i, note: note})
	}
}

// isATXLate reports whether an identity has missed its cycle gap, or is stuck in it. Proving may take all of the gap.
func isATXLate(c atx.Calendar, s *activation.IdentityStep, now time.Time) bool {
	patience := max(time.Duration(problems.StuckShare*float64(c.Poet.CycleGap)), time.Minute)
	stuck := s.Message != "" || s.Step == activation.StepWaitPoet
	return !now.Before(c.RoundStart(s.Publish+1)) || stuck && now.Sub(c.RoundEnds(s.Publish)) > patience
}

func (v *Inventory) checkIncidents(all findings) {
	for _, in := range v.facts.incidents {
		f := finding{identity: v.Identity(in.Node), note: in.Text}
		switch in.Event {
		case activation.IncidentRefused:
			rule, _ := signing.RuleOf(signing.SlotKind(in.Kind))
			f.subject = rule.Name
			all.add(problems.GuardRefusal, f)
		case activation.IncidentExpired:
			all.add(problems.ATXMissed, f)
		case activation.IncidentMissed:
			if f.identity.GetNextDeadline() != nil { // it still smeshes
				all.add(problems.ATXMissedEarlier, f)
			}
		case activation.IncidentTask:
			f.subject = in.TaskKind.String()
			all.add(problems.TaskFailed, f)
		case activation.IncidentLease:
			if v.facts.keys[in.Node] && !activation.Step(f.identity.GetState().String()).Silent() {
				all.add(problems.IdentityWithoutLease, f)
			}
		}
	}
}

func (v *Inventory) checkTasks(all findings) {
	f := v.facts
	late := make(map[int64]bool)
	for _, t := range v.queue {
		if atRisk(t) {
			late[t.Id] = true
		}
	}
	for i := range f.tasks {
		t := &f.tasks[i]
		found := finding{identity: v.Identity(t.Node), subject: t.Kind.String()}
		switch is := f.stateOf(t); {
		case v.homeless[t.ID]:
			found.note = fmt.Sprintf("no disk that it may use has room for %d units", t.Units)
			if err := v.CheckPlacement(found.identity.GetOptions().GetPlacement()); err != nil {
				found.note = err.Error()
			}
			all.add(problems.NoRoomForData, found)
		case is == waiting && v.activity.waitsFor(t) == forWorker && f.now.Sub(t.Created) > problems.WorkerWait &&
			t.Kind != contract.K2Pow: // a storage worker solves each k2pow itself, too
			found.note = cmp.Or(t.Error, "no worker or post-service takes its task")
			found.duration = new(f.now.Sub(t.Created))
			all.add(problems.TaskWithoutWorker, found)
		case late[t.ID]:
			found.note = "its proof ends after its cycle gap"
			all.add(problems.ProofsLate, found)
		case is == running && v.activity.stalled(t):
			found.note = "no progress on " + t.Worker
			all.add(problems.TaskStalled, found)
		}
	}
}

func (v *Inventory) checkMachines() {
	add := func(cause *problems.Problem, places []string) {
		if len(places) > 0 {
			p := problemAt(cause, "", strings.Join(Window(places, 0, 5), ", "))
			p.page = "/work"
			p.size = len(places)
			v.problems = append(v.problems, p)
		}
	}
	var lost []string
	for _, w := range v.work.Workers {
		if w.UnavailableSince != nil {
			lost = append(lost, w.Name+" at "+w.Place)
		}
	}
	add(problems.DiskUnavailable, v.unavailableDisks())
	add(problems.WorkerLost, lost)
	add(problems.PostDataWithoutKey, v.keylessData())
}
