package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/signing"
)

// Causes for which no alert exists, beside the names of alerts.
const (
	causeLate    = "late"
	causeFailing = "failing"
	causeNoKey   = "no key"
	causeMissed  = "missed earlier"
)

// causes are the problems of identities, the worst first.
var causes = []string{
	"GuardRefusal", "IdentityRetired", causeNoKey, "IdentityWithoutLease", "PostDataUnavailable", "RegistrationMissing", "ATXNotPublished",
	"TaskWithoutWorker", causeLate, "ATXMissed", "TaskFailed", "TaskStalled", causeFailing, causeMissed, "ProposalsMissed",
}

// finding is the problem of one identity.
type finding struct {
	identity *pb.Identity
	note     string
	// For the alert's summary. Without a duration, its value is the number of findings.
	duration *time.Duration
	labels   labels
}

// findings are by cause.
type findings map[string][]finding

func (all findings) add(cause string, f finding) {
	if f.identity != nil {
		all[cause] = append(all[cause], f)
	}
}

// findProblems makes one problem of each cause, and gives each identity the note of its worst.
func (v *Inventory) findProblems() {
	all := make(findings)
	for i := range v.identities {
		v.checkStep(all, &v.facts.steps[i], v.identities[i])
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
}

func problemOf(cause string, found []finding) (p *pb.Problem) {
	first, value := found[0], int64(len(found))
	if first.duration != nil {
		value = int64(max(0, first.duration.Seconds()))
	}
	switch cause {
	case causeLate:
		p = alert("TasksPileUp", 0, nil)
		p.Summary, p.Critical = "Proofs will not be ready in time", true
	case causeMissed:
		p = alert("ATXMissed", value, nil)
		p.Critical = false
	case causeNoKey:
		p = &pb.Problem{
			Summary: "Keys are missing", Meaning: "These identities sign nothing, and earn nothing.",
			Resolution: "Restore the key files, and restart activation. To give an identity up, export it before its key is removed.",
			Critical:   slices.ContainsFunc(found, func(f finding) bool { return f.identity.Weight > 0 }),
		}
	case causeFailing:
		p = &pb.Problem{
			Summary: "Identities do not advance", Meaning: "A step towards the next ATX failed, and is retried.",
			Resolution: "Fix the cause before the identity's next deadline.",
		}
	default:
		p = alert(cause, value, first.labels)
	}
	p.Detail, p.Page = first.identity.Name+": "+first.note, "/identities/"+first.identity.Id
	if len(found) > 1 {
		p.Detail, p.Page = fmt.Sprintf("%s (and %d more)", p.Detail, len(found)-1), "/identities?state="+Attention
	}
	return p
}

func (v *Inventory) checkStep(all findings, s *activation.IdentityStep, i *pb.Identity) {
	f := v.facts
	epoch := f.network.LayerDuration * time.Duration(f.network.LayersPerEpoch)
	switch {
	case s.Step == noKey:
		all.add(causeNoKey, finding{identity: i, note: "no running activation has its key"})
		return
	case s.Step == activation.StepRetired:
		if s.Note != activation.RetiredExported {
			all.add("IdentityRetired", finding{identity: i, note: s.Note, labels: labels{"reason": s.Note}})
		}
		return
	case s.Unavailable && !s.Connected:
		all.add("PostDataUnavailable", finding{identity: i, note: s.Note})
	case s.Note != "":
		all.add(causeFailing, finding{identity: i, note: s.Note})
	}
	if s.Publish > 0 && s.Step != activation.StepPublished {
		if left := f.calendar.RoundStart(s.Publish).Sub(f.now); s.Step == activation.StepRegister && left < epoch/100 && (s.Note != "" || left < f.network.Poet.GracePeriod/4) {
			all.add("RegistrationMissing", finding{identity: i, note: cmp.Or(s.Note, "not registered yet"), duration: new(left)})
		}
		if left := f.calendar.PublishEnds(s.Publish).Sub(f.now); left < epoch/10 {
			all.add("ATXNotPublished", finding{identity: i, note: cmp.Or(s.Note, "its ATX is not published yet"), duration: new(left)})
		}
	}
	if layer := f.earnings.lastMissed[s.Node]; layer > 0 && f.now.Sub(f.calendar.Clock.Start(layer+1)) < 10*time.Minute {
		all.add("ProposalsMissed", finding{identity: i, note: fmt.Sprintf("no proposal in layer %d", layer)})
	}
}

func (v *Inventory) checkIncidents(all findings) {
	for _, in := range v.facts.incidents {
		f := finding{identity: v.Identity(in.Node), note: in.Text}
		switch in.Event {
		case activation.IncidentRefused:
			rule, _ := signing.RuleOf(signing.SlotKind(in.Kind))
			f.labels = labels{"slot": rule.Name}
			all.add("GuardRefusal", f)
		case activation.IncidentExpired:
			all.add("ATXMissed", f)
		case activation.IncidentMissed:
			if f.identity.GetNextDeadline() != nil { // it still smeshes
				all.add(causeMissed, f)
			}
		case activation.IncidentTask:
			f.labels = labels{"kind": contract.TaskKind(in.Kind).String(), "event": "failed"}
			all.add("TaskFailed", f)
		case activation.IncidentLease:
			if v.facts.keys[in.Node] && f.identity.GetState() != string(activation.StepRetired) {
				all.add("IdentityWithoutLease", f)
			}
		}
	}
}

func (v *Inventory) checkTasks(all findings) {
	f := v.facts
	busy, late := make(map[lane]bool), make(map[int64]bool)
	for _, t := range v.queue {
		if atRisk(t) {
			late[t.Id] = true
		}
	}
	for i := range f.tasks {
		// A lane between two tasks is busy, too.
		if t := &f.tasks[i]; f.stateOf(t) == running || t.Ended != nil && f.now.Sub(*t.Ended) < workerTimeout {
			busy[lane{t.Kind, t.Store}], busy[lane{kind: t.Kind}] = true, true
		}
	}
	for i := range f.tasks {
		t := &f.tasks[i]
		switch is, waited := f.stateOf(t), f.now.Sub(t.Created); {
		case is == waiting && waited > 2*time.Minute && !busy[lane{t.Kind, t.Store}]:
			all.add("TaskWithoutWorker", finding{v.Identity(t.Node), cmp.Or(t.Error, "no worker or post-service takes its task"), new(waited), labels{"kind": t.Kind.String()}})
		case late[t.ID]:
			all.add(causeLate, finding{identity: v.Identity(t.Node), note: "at the present speed, its proof ends after its deadline"})
		case is == running && t.Kind != contract.PostCheck && t.Done > 0 && t.Done < t.Total && t.Advanced != nil && f.now.Sub(*t.Advanced) > 10*time.Minute:
			all.add("TaskStalled", finding{identity: v.Identity(t.Node), note: "no progress on " + t.Worker, labels: labels{"kind": t.Kind.String()}})
		}
	}
}

func (v *Inventory) checkMachines() {
	add := func(name, summary string, places []string) {
		if len(places) > 0 {
			p := alert(name, 0, nil)
			p.Summary, p.Detail, p.Page = summary, strings.Join(Window(places, 0, 5), ", "), "/work"
			v.problems = append(v.problems, p)
		}
	}
	var slow, lost []string
	for _, d := range v.work.Disks {
		if d.TooSlow {
			slow = append(slow, d.Place)
		}
	}
	for _, w := range v.work.Workers {
		if w.UnavailableSince != nil {
			lost = append(lost, w.Name+" at "+w.Place)
		}
	}
	add("TasksPileUp", "The proofs of a disk will take longer than the cycle gap", slow)
	add("WorkerLost", "A worker was lost", lost)
}
