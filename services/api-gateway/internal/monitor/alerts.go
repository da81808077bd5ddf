package monitor

import (
	"cmp"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// problem is an entry of the catalogue that a health check has raised, with what only the status shows of it.
type problem struct {
	problems.Finding
	// detail is an example, such as an identity with its error. page is the console's page with more.
	detail, page string
	// advice replaces the catalogue's resolution by a text with numbers.
	advice string
	// affected is the number of identities, disks or processes that have the problem; 0 counts as 1.
	affected int
}

// newProblem returns a problem. service is empty if the problem belongs to no single service.
func newProblem(cause *problems.Problem, service, detail string) problem {
	return problem{Finding: problems.Finding{Problem: cause, Place: problems.Place{Service: service}}, detail: detail}
}

// Alert is a problem of a status, with what is needed to notify an operator of it.
type Alert struct {
	*pb.Problem
	// Key is the same while the problem lasts: its name, a slash, and for some problems a service.
	Key string
	// Size is the number of identities, disks or processes that have the problem.
	Size int
	// Due is set once the problem has lasted for its delay.
	Due bool
}

// alert converts a problem for clients. service becomes a part of the alert's key.
func (p *problem) alert(service string, due bool) Alert {
	return Alert{
		Key:  p.Name + "/" + service,
		Size: max(p.affected, 1),
		Due:  due,
		Problem: &pb.Problem{
			Alert:      p.Name,
			Critical:   p.Severity == problems.Critical,
			Summary:    validUTF8(p.String()),
			Meaning:    p.Meaning,
			Resolution: cmp.Or(p.advice, p.Resolution),
			Detail:     validUTF8(p.detail),
			Page:       p.page,
		},
	}
}

// alerts returns the problems that the gateway finds and the problems that other processes report, the critical ones
// first. Only the gateway's own problems go to its tracker, which measures their delays and exports them as metrics.
func (m *Monitor) alerts(now time.Time, services []*pb.Service) []Alert {
	own := m.ownProblems(services)
	due := m.tracker.Update(now, store.Column(own, func(p *problem) problems.Finding { return p.Finding }))

	var alerts []Alert
	for _, p := range own {
		isDue := slices.ContainsFunc(due, func(f problems.Finding) bool {
			return f.Problem == p.Problem && f.Place == p.Place
		})
		alerts = append(alerts, p.alert(p.Service, isDue))
	}
	for _, reported := range m.reports.problems(now) {
		duplicate := slices.ContainsFunc(own, func(p problem) bool { return p.Problem == reported.Problem })
		if !duplicate {
			// Its process has waited for the delay. Its service is only an example, and so no part of the key.
			const noService, alreadyDue = "", true
			alerts = append(alerts, reported.alert(noService, alreadyDue))
		}
	}
	slices.SortStableFunc(alerts, func(a, b Alert) int { return trueFirst(a.Critical, b.Critical) })
	return alerts
}

// ownProblems returns the results of the gateway's health checks.
func (m *Monitor) ownProblems(services []*pb.Service) []problem {
	own := slices.Concat(m.health.checkServices(services), m.health.checkSmeshing(m.farm.totals))
	if !m.health.isStarting(contract.ActivationService) { // until it has started, no identity has a key or a lease
		own = append(own, m.farm.problems...)
		own = append(own, m.health.checkEvidence(m.farm.rows.details)...)
	}
	if found := m.health.checkSync(&m.node.Network, m.node.Standalone); found != nil {
		return append(own, *found) // it explains any lag of the layers
	}
	if found := m.health.checkLayers(&m.node.Network); found != nil {
		return append(own, *found)
	}
	return own
}
