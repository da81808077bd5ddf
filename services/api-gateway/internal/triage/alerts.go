package triage

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Alert is a problem of a status, with what is needed to notify an operator of it.
type Alert struct {
	*pb.Problem
	// Key is the same while the problem lasts.
	Key string
	// Size is the number of identities, disks or processes that have the problem.
	Size int
	// Due is set for a cause that has lasted for its delay, or whose consequence has. MayBecomeDue is set for the other
	// causes. Consequences have neither, even if their cause has ended.
	Due, MayBecomeDue bool
	// DueCritical counts the critical problems that are due, among the cause and its consequences.
	DueCritical int
}

// Farm is what a Triage needs to know of the identities, their disks and their workers.
type Farm interface {
	// Standalone reports whether the node is the only one of its network.
	Standalone() bool
	// AddScopes says whom the reports of a problem concern. ownReplica is the gateway's process.
	AddScopes(merged *Problem, all []Report, ownReplica string)
	// Cost returns sentences on the income that the problems of a tree put at stake; empty if there is none.
	Cost(members []Problem, epoch uint32) string
}

// Triage is the collector of problems.NodeMetric. Only one goroutine may assess problems.
type Triage struct {
	prometheus.Collector
	tracker *problems.Tracker
	setup   problems.Setup
	replica string
	reports reports
	past    pastCauses
}

// New returns the triage of a gateway, whose process reports its own problems as replica.
func New(setup problems.Setup, replica string, layer time.Duration) *Triage {
	tracker := problems.NewTracker(problems.NodeMetric)
	return &Triage{
		Collector: tracker, tracker: tracker, setup: setup, replica: replica,
		past: pastCauses{eventLag: max(minEventLag, 2*layer), byKey: make(map[string]pastCause)},
	}
}

// NoteStart records the start of this process as a cause that has ended. The other services may have been ready first.
func (t *Triage) NoteStart(now time.Time) {
	t.past.note(NewProblem(problems.ServiceStarting, contract.APIService, ""), now)
}

// Assess adds the problems and the notices to a status that has all else, and returns them as alerts. own are the
// results of the gateway's checks.
func (t *Triage) Assess(status *pb.Status, now time.Time, own []Problem, farm Farm) (alerts []Alert) {
	present, ending := t.arrange(now, t.collect(now, own, farm), farm.Standalone())
	var exported []problems.Finding
	for i := range present {
		each := &present[i]
		alert := t.alertOf(&each.cause)
		alert.Problem = t.describeTree(each, farm, status.Epoch)
		switch {
		case each.cause.Planned && each.sparesProofs():
			alert.Resolution = "No proof is due there yet. If this is maintenance, finish it before the next cycle " +
				"gap. Otherwise: " + alert.Resolution
			status.Notices = append(status.Notices, alert.Problem)
		case each.mayEndByItself():
			alert.Critical = false
			alert.Resolution = "This often clears on its own. If it does not: " + alert.Resolution
			status.Notices = append(status.Notices, alert.Problem)
			alert.MayBecomeDue = true
		default:
			alert.Due, alert.DueCritical = each.countDue()
			alert.MayBecomeDue = !alert.Due
			status.Problems = append(status.Problems, alert.Problem)
		}
		if alert.Due {
			exported = append(exported, each.forMetric()...)
		}
		alerts = append(alerts, alert)
		// The webhook must see that a problem which it has sent is still there, although below another one now.
		alerts = append(alerts, slicesx.Map(each.consequences, t.alertOf)...)
	}
	for _, each := range ending {
		notice := t.describeTree(&each, farm, status.Epoch)
		notice.Critical = false
		notice.Resolution = "No action is needed if this clears on its own. It has not happened since an earlier " +
			"fault or restart ended."
		status.Notices = append(status.Notices, notice)
		alerts = append(alerts, slicesx.Map(each.members(), t.alertOf)...)
	}
	t.tracker.Export(exported)
	slices.SortStableFunc(status.Problems, criticalFirst)
	return alerts
}

// collect measures the delays of the gateway's own problems, and adds those that processes report.
func (t *Triage) collect(now time.Time, own []Problem, farm Farm) []Problem {
	reported := t.Reports(now)
	own = slices.Concat(own, checkDatabaseErrors(own, reported))
	// The subject of the gateway's problems is only an example, so a change of it must not restart the delay.
	timed := slicesx.Map(own, func(p *Problem) problems.Finding {
		return problems.Finding{Problem: p.Problem, Place: problems.Place{Service: p.Service}}
	})
	t.tracker.Update(now, timed)
	for i := range own {
		own[i].due = t.tracker.IsDue(timed[i])
	}
	return t.addReported(own, reported, farm)
}

// arrange folds problems into trees. Those that are over are returned apart. They explain nothing else, so that no
// fault can hide below them.
func (t *Triage) arrange(now time.Time, all []Problem, standalone bool) (present, ending []tree) {
	t.past.forget(all, now)
	present, over := fold(all, standalone, func(p *Problem) bool { return t.past.isOver(p, now, standalone) })
	ending, _ = fold(over, standalone, func(*Problem) bool { return false })
	for _, each := range present {
		for _, p := range each.members() {
			t.past.note(p, now)
		}
	}
	return slices.DeleteFunc(present, isAllHidden), slices.DeleteFunc(ending, isAllHidden)
}

// alertOf returns an alert that is not due.
func (t *Triage) alertOf(p *Problem) Alert {
	return Alert{Problem: p.Describe(t.setup), Key: p.key(), Size: max(p.Affected, 1)}
}

func criticalFirst(a, b *pb.Problem) int { return slicesx.TrueFirst(a.Critical, b.Critical) }

// sparesProofs reports whether a tree is about workers that are away, and that has not endangered a proof yet.
func (t *tree) sparesProofs() bool {
	isDeadline := func(p Problem) bool { return p.Problem == problems.ATXAtRisk || p.Problem == problems.ProofsLate }
	return t.cause.SparesProofs && !slices.ContainsFunc(t.consequences, isDeadline)
}

// mayEndByItself reports whether a healthy node could have all problems of a tree.
func (t *tree) mayEndByItself() bool {
	if t.cause.mayEndByItself() {
		return t.sparesProofs() || !slices.ContainsFunc(t.consequences, func(p Problem) bool { return p.isUrgent() })
	}
	needsAction := func(p Problem) bool { return !p.isHidden() && !p.mayEndByItself() }
	return !slices.ContainsFunc(t.members(), needsAction)
}

// countDue reports whether any problem of a tree is due, and how many critical ones are.
func (t *tree) countDue() (isDue bool, critical int) {
	for _, p := range t.members() {
		isDue = isDue || p.due
		if p.due && p.Severity == problems.Critical && !t.sparesProofs() {
			critical++
		}
	}
	return isDue, critical
}

// describeTree converts a tree for clients. A cause is as urgent as its worst consequence.
func (t *Triage) describeTree(of *tree, farm Farm, epoch uint32) *pb.Problem {
	shown := of.cause.Describe(t.setup)
	for i := range of.consequences {
		if p := &of.consequences[i]; !p.isHidden() {
			consequence := p.Describe(t.setup)
			consequence.Critical = consequence.Critical && !of.sparesProofs()
			shown.Consequences = append(shown.Consequences, consequence)
			shown.Critical = shown.Critical || consequence.Critical
		}
	}
	slices.SortStableFunc(shown.Consequences, criticalFirst)
	concernsIdentities := slices.ContainsFunc(of.members(), func(p Problem) bool { return len(p.Identities) > 0 })
	if shown.Critical || concernsIdentities {
		shown.Cost = farm.Cost(of.members(), epoch)
	}
	return shown
}

// forMetric returns the cause and its consequences that are due. Other processes export their own problems once these
// are due. Until then the gateway exports such a cause, so that no consequence is an alert before it. It exports all
// consequences, because Alertmanager learns from them which alerts of processes have a cause.
func (t *tree) forMetric() (exported []problems.Finding) {
	if !t.cause.reported || !t.cause.due {
		exported = append(exported, t.cause.Finding)
	}
	for _, p := range t.consequences {
		isPremature := p.Severity == problems.Critical && t.sparesProofs() // its cause would become critical too
		if p.due && !isPremature {
			p.Cause = t.cause.Name
			exported = append(exported, p.Finding)
		}
	}
	return exported
}
