package monitor

import (
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Alert is a problem of a status, with what is needed to notify an operator of it.
type Alert struct {
	*pb.Problem
	// Key is the same while the problem lasts: its name, a slash, and for some problems a service.
	Key string
	// Size is the number of identities, disks or processes that have the problem.
	Size int
	// Due is set for a cause that has lasted for its delay, or whose consequence has. Pending is set for one that has
	// not yet. Consequences and aftermath have neither.
	Due, Pending bool
}

// addProblems adds the problems and the notices to a status that has all else, and returns them as alerts.
func (m *Monitor) addProblems(status *pb.Status, now time.Time) (alerts []Alert) {
	trees := m.farm.fold(m.findProblems(status, now))
	isAftermath := m.aftermath.find(now, m.farm, trees)
	var exported []problems.Finding
	for i := range trees {
		t := &trees[i]
		isNotice := isAftermath[i] || t.mayPass()
		shown := m.describeTree(t, isNotice, status.Epoch)
		isDue := !isNotice && slices.ContainsFunc(t.members(), func(p problem) bool { return p.due })
		if isNotice {
			status.Notices = append(status.Notices, shown)
		} else {
			status.Problems = append(status.Problems, shown)
		}
		if isDue {
			exported = append(exported, t.forMetric()...)
		}
		alerts = append(alerts, Alert{
			Problem: shown, Key: t.cause.key(), Size: max(t.cause.affected, 1),
			Due: isDue, Pending: !isDue && !isAftermath[i],
		})
		alerts = append(alerts, m.consequencesOf(t)...)
		if !isAftermath[i] { // or aftermath could excuse its own consequences for ever
			for _, p := range t.members() {
				m.aftermath.remember(now, p, !isNotice)
			}
		}
	}
	m.tracker.Export(exported)
	slices.SortStableFunc(status.Problems, criticalFirst)
	return alerts
}

func criticalFirst(a, b *pb.Problem) int { return trueFirst(a.Critical, b.Critical) }

// mayPass reports whether a healthy node could have all problems of a tree.
func (t *tree) mayPass() bool {
	needsAction := func(p problem) bool { return !p.isHidden() && !p.mayPass() }
	return t.cause.mayPass() || !slices.ContainsFunc(t.members(), needsAction)
}

// describeTree converts a tree for clients. A cause is as urgent as its worst consequence.
func (m *Monitor) describeTree(t *tree, isNotice bool, epoch uint32) *pb.Problem {
	shown := t.cause.describe(m.process.Setup)
	for i := range t.consequences {
		if consequence := &t.consequences[i]; !consequence.isHidden() {
			shown.Consequences = append(shown.Consequences, consequence.describe(m.process.Setup))
			shown.Critical = shown.Critical || consequence.Severity == problems.Critical
		}
	}
	slices.SortStableFunc(shown.Consequences, criticalFirst)
	if isNotice {
		shown.Critical = false
		shown.Resolution = noticeAdvice
		if t.cause.mayPass() {
			shown.Resolution = "This often passes by itself. If it does not: " + m.process.Setup.Advise(t.cause.Finding)
		}
	}
	if shown.Critical || len(t.cause.findings) > 0 {
		shown.Cost = m.farm.costOf(t.members(), epoch)
	}
	return shown
}

const noticeAdvice = "Nothing. Its cause has ended, and this ends by itself."

// consequencesOf lets the webhook see that a problem which it has sent is still there, although below another one now.
func (m *Monitor) consequencesOf(t *tree) []Alert {
	return store.Column(t.consequences, func(p *problem) Alert {
		return Alert{Problem: p.describe(m.process.Setup), Key: p.key(), Size: max(p.affected, 1)}
	})
}

// forMetric returns the cause and its consequences that are due. Other processes export their own problems.
func (t *tree) forMetric() (exported []problems.Finding) {
	if !t.cause.reported {
		exported = append(exported, t.cause.Finding)
	}
	for _, p := range t.consequences {
		if p.due && !p.reported {
			p.Cause = t.cause.Name
			exported = append(exported, p.Finding)
		}
	}
	return exported
}

// findProblems returns the problems that the gateway finds, and the problems that other processes report.
func (m *Monitor) findProblems(status *pb.Status, now time.Time) []problem {
	own := m.ownProblems(status)
	// The subject of the gateway's problems is only an example, so a change of it must not restart the delay.
	timed := store.Column(own, func(p *problem) problems.Finding {
		return problems.Finding{Problem: p.Problem, Place: problems.Place{Service: p.Service}}
	})
	m.tracker.Update(now, timed)
	for i := range own {
		own[i].due = m.tracker.IsDue(timed[i])
	}
	return m.farm.addReported(own, m.reports.unexpired(now), m.process.Replica)
}

// ownProblems returns the results of the gateway's health checks.
func (m *Monitor) ownProblems(status *pb.Status) []problem {
	own := slices.Concat(m.health.checkServices(status.Services), m.health.checkSmeshing(m.farm.totals))
	if !m.health.isStarting(contract.ActivationService) { // until it has started, no identity has a key or a lease
		own = append(own, m.farm.problems...)
		own = append(own, m.health.checkEvidence(m.farm.rows.details)...)
	}
	if found := m.health.checkSync(&m.node.Network, m.node.Standalone, status.Sync); found != nil {
		return append(own, *found) // it explains any lag of the layers
	}
	if found := m.health.checkLayers(&m.node.Network); found != nil {
		return append(own, *found)
	}
	return own
}
