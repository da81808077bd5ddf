package monitor

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const (
	// recoveryTime is how long a problem of the present may outlast its cause.
	recoveryTime = 30 * time.Second
	// minReportingLag is the least time after the end of a cause in which its last events may still be reported.
	minReportingLag = 90 * time.Second
)

// inhibition recognizes the consequences of causes that have ended. They need no action, so they are notices.
//
// A problem of the present is inhibited for recoveryTime. A problem that reports past events stays inhibited until it
// reports a new event, and at most for its window.
type inhibition struct {
	reportingLag time.Duration
	// causes has the recent problems by their keys.
	causes map[string]recentCause
	// inhibited has the events that causes which have ended account for, and when each could last have been caused.
	inhibited map[event]time.Time
	// values has the last value of each problem that has been inhibited.
	values map[*problems.Problem]float64
}

type recentCause struct {
	problem
	seen time.Time
	// wasShown is set if the operator has seen it as a problem, and not only as a notice.
	wasShown bool
}

// event is what a problem reports: the loss of an identity in a layer or an epoch, or the rise of a counter.
type event struct {
	problem *problems.Problem
	loss    string
}

func newInhibition(layer time.Duration) inhibition {
	return inhibition{
		reportingLag: max(minReportingLag, 2*layer), causes: make(map[string]recentCause),
		inhibited: make(map[event]time.Time), values: make(map[*problems.Problem]float64),
	}
}

// remember notes that a problem is present.
func (a *inhibition) remember(now time.Time, p problem, isShown bool) {
	wasShown := isShown || a.causes[p.key()].wasShown
	a.causes[p.key()] = recentCause{problem: p, seen: now, wasShown: wasShown}
}

// separate folds problems into trees, and takes out those that are inhibited. These explain nothing, so that no fault
// can hide below them.
func (a *inhibition) separate(now time.Time, v *FarmView, all []problem) (trees []tree, inhibited []problem) {
	maps.DeleteFunc(a.causes, func(_ string, c recentCause) bool { return now.Sub(c.seen).Abs() > a.reportingLag })
	maps.DeleteFunc(a.inhibited, func(e event, at time.Time) bool { return now.Sub(at) > e.problem.Window })
	for {
		trees = v.fold(all)
		all = nil
		found := len(inhibited)
		for _, t := range trees {
			if a.includes(now, v, &t.cause) {
				inhibited = append(inhibited, t.cause)
			} else {
				all = append(all, t.cause)
			}
			all = append(all, t.consequences...)
		}
		if len(inhibited) == found {
			return trees, inhibited
		}
	}
}

// includes reports whether a problem that no current problem explains is inhibited.
func (a *inhibition) includes(now time.Time, v *FarmView, p *problem) bool {
	causes := a.causesFor(now, p)
	explained, rest := v.divide(p, causes)
	if isCoveredByOther(p, causes) {
		explained, rest = p, nil
	}
	if p.Window == 0 {
		return rest == nil
	}
	hasRisen := len(p.findings) == 0 && p.Value > a.values[p.Problem]
	a.values[p.Problem] = p.Value
	if hasRisen {
		delete(a.inhibited, event{problem: p.Problem})
	}
	// A cause can end for one identity after another, so each loss is inhibited on its own.
	if explained != nil {
		for _, e := range explained.events() {
			a.inhibited[e] = now
		}
	}
	return !slices.ContainsFunc(p.events(), func(e event) bool { return a.inhibited[e].IsZero() })
}

// events returns what a problem with a window reports.
func (p *problem) events() (all []event) {
	if len(p.findings) == 0 {
		return []event{{problem: p.Problem}}
	}
	for _, found := range p.findings {
		all = append(all, event{problem: p.Problem, loss: fmt.Sprint(found.identity.Id, " ", found.lostIn)})
	}
	return all
}

// causesFor returns the recent problems whose consequence p may still be.
func (a *inhibition) causesFor(now time.Time, p *problem) (causes []problem) {
	reportsEvents := p.Window > 0
	isGraveLoss := p.Problem == problems.ATXMissed
	for _, cause := range a.causes {
		isRecent := reportsEvents || now.Sub(cause.seen) <= recoveryTime
		// A short restart is no reason to keep quiet about a lost epoch.
		mayInhibit := cause.wasShown || !isGraveLoss
		if isRecent && mayInhibit {
			causes = append(causes, cause.problem)
		}
	}
	return causes
}
