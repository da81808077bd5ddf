package monitor

import (
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Alert is a problem of a status, with what is needed to notify an operator of it.
type Alert struct {
	*pb.Problem
	// Key is the same while the problem lasts: its name, a slash, and for some problems a service.
	Key string
	// Size is the number of identities, disks or processes that have the problem.
	Size int
	// Due is set for a cause that has lasted for its delay, or whose consequence has. MayBecomeDue is set for the other
	// causes. Consequences have neither, even if their cause has ended.
	Due, MayBecomeDue bool
	// DueCritical counts the critical problems that are due, among the cause and its consequences.
	DueCritical int
}

// addProblems adds the problems and the notices to a status that has all else, and returns them as alerts.
func (m *Monitor) addProblems(status *pb.Status, now time.Time) (alerts []Alert) {
	trees, ending := m.timeline.arrange(now, m.findProblems(status, now), m.farm.rows.standalone)
	var exported []problems.Finding
	for i := range trees {
		t := &trees[i]
		alert := m.alertOf(&t.cause)
		alert.Problem = m.describeTree(t, status.Epoch)
		if t.mayEndByItself() {
			alert.Critical = false
			alert.Resolution = "This often clears on its own. If it does not: " + alert.Resolution
			status.Notices = append(status.Notices, alert.Problem)
		} else {
			alert.Due, alert.DueCritical = t.countDue()
			status.Problems = append(status.Problems, alert.Problem)
		}
		if alert.Due {
			exported = append(exported, t.forMetric()...)
		}
		alert.MayBecomeDue = !alert.Due
		alerts = append(alerts, alert)
		// The webhook must see that a problem which it has sent is still there, although below another one now.
		alerts = append(alerts, slicesx.Map(t.consequences, m.alertOf)...)
	}
	for _, t := range ending {
		notice := m.describeTree(&t, status.Epoch)
		notice.Critical = false
		notice.Resolution = "No action is needed. The cause is gone, and this will clear on its own."
		status.Notices = append(status.Notices, notice)
		alerts = append(alerts, slicesx.Map(t.members(), m.alertOf)...)
	}
	m.tracker.Export(exported)
	slices.SortStableFunc(status.Problems, criticalFirst)
	return alerts
}

// alertOf returns an alert that is not due.
func (m *Monitor) alertOf(p *problem) Alert {
	return Alert{Problem: p.describe(m.process.Setup), Key: p.key(), Size: max(p.affected, 1)}
}

func criticalFirst(a, b *pb.Problem) int { return trueFirst(a.Critical, b.Critical) }

// mayEndByItself reports whether a healthy node could have all problems of a tree.
func (t *tree) mayEndByItself() bool {
	if t.cause.mayEndByItself() {
		return !slices.ContainsFunc(t.consequences, func(p problem) bool { return p.isUrgent() })
	}
	needsAction := func(p problem) bool { return !p.isHidden() && !p.mayEndByItself() }
	return !slices.ContainsFunc(t.members(), needsAction)
}

// countDue reports whether any problem of a tree is due, and how many critical ones are.
func (t *tree) countDue() (isDue bool, critical int) {
	for _, p := range t.members() {
		isDue = isDue || p.due
		if p.due && p.Severity == problems.Critical {
			critical++
		}
	}
	return isDue, critical
}

// describeTree converts a tree for clients. A cause is as urgent as its worst consequence.
func (m *Monitor) describeTree(t *tree, epoch uint32) *pb.Problem {
	shown := t.cause.describe(m.process.Setup)
	for i := range t.consequences {
		if consequence := &t.consequences[i]; !consequence.isHidden() {
			shown.Consequences = append(shown.Consequences, consequence.describe(m.process.Setup))
			shown.Critical = shown.Critical || consequence.Severity == problems.Critical
		}
	}
	slices.SortStableFunc(shown.Consequences, criticalFirst)
	concernsIdentities := slices.ContainsFunc(t.members(), func(p problem) bool { return len(p.findings) > 0 })
	if shown.Critical || concernsIdentities {
		shown.Cost = m.farm.costOf(t.members(), epoch).String()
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
		if p.due {
			p.Cause = t.cause.Name
			exported = append(exported, p.Finding)
		}
	}
	return exported
}

// findProblems returns the problems that the gateway finds, and the problems that other processes report.
func (m *Monitor) findProblems(status *pb.Status, now time.Time) []problem {
	reported := m.reports.unexpired(now)
	own := slices.Concat(m.ownProblems(status), m.health.checkForks(), m.checkProgress(status, reported, now),
		m.health.checkFinality())
	own = append(own, checkDatabaseErrors(own, reported)...)
	// The subject of the gateway's problems is only an example, so a change of it must not restart the delay.
	timed := slicesx.Map(own, func(p *problem) problems.Finding {
		return problems.Finding{Problem: p.Problem, Place: problems.Place{Service: p.Service}}
	})
	m.tracker.Update(now, timed)
	for i := range own {
		own[i].due = m.tracker.IsDue(timed[i])
	}
	return m.farm.addReported(own, reported, m.process.Replica)
}

// ownProblems returns the results of the gateway's health checks of the services and the farm.
func (m *Monitor) ownProblems(status *pb.Status) []problem {
	own := slices.Concat(m.health.checkServices(status.Services),
		m.checkReading(), m.health.checkSmeshing(m.farm), m.health.checkRules(&m.node.Network))
	if !m.health.isStarting(contract.ActivationService) && !m.precedesActivation {
		own = append(own, m.farmProblems.update(m.farm, m.health.peers.ClockDoubted)...)
		own = append(own, m.health.checkEvidence(m.farm.rows.details)...)
	}
	return own
}

// checkProgress returns the first reason why the node gets no blocks. Each would cause the problems after it.
func (m *Monitor) checkProgress(status *pb.Status, reported []reportedProblem, now time.Time) []problem {
	if found := m.checkPause(status, reported, now); found != nil {
		return []problem{*found}
	}
	if found := m.health.checkSync(&m.node.Network, m.node.Standalone, status.Sync); found != nil {
		return []problem{*found}
	}
	coming := m.checkNextEpoch(now)
	if found := m.health.checkLayers(&m.node.Network); found != nil {
		return append(coming, *found)
	}
	return coming
}

// clockCheckTime is how long the peers may need to confirm or to contradict a clock that has jumped.
const clockCheckTime = 10 * time.Second

// farmProblems keeps the problems of the farm unchanged while a clock that has jumped is checked. All deadlines and
// heartbeats would seem overdue, before the node knows the cause.
type farmProblems struct {
	last []problem
	// doubtedSince is zero while the clock is not doubted. Its reading is monotonic.
	doubtedSince time.Time
}

func (f *farmProblems) update(farm *FarmView, clockDoubted bool) []problem {
	if !clockDoubted {
		f.doubtedSince = time.Time{}
	} else if f.doubtedSince.IsZero() {
		f.doubtedSince = time.Now()
	}
	if time.Since(f.doubtedSince) > clockCheckTime {
		f.last = farm.problems
	}
	return f.last
}
