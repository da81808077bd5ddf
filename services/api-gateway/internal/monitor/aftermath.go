package monitor

import (
	"cmp"
	"maps"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const (
	// recoveryTime is how long a consequence may outlast its cause.
	recoveryTime = 30 * time.Second
	// minEchoTime is the least time after the end of a cause in which its last events may still be reported.
	minEchoTime = 90 * time.Second
)

// aftermath recognizes the consequences of causes that have ended. They need no action, so they are notices.
//
// A problem of the present is aftermath for recoveryTime. A problem that reports past events stays aftermath until it
// reports a new event.
type aftermath struct {
	echoTime time.Duration
	// causes has the recent problems by their keys.
	causes map[string]recentCause
	// explained has the progress of each problem that reports only events of causes that have ended.
	explained map[*problems.Problem]float64
}

type recentCause struct {
	problem
	seen time.Time
	// wasShown is set if the operator has seen it as a problem, and not only as a notice.
	wasShown bool
}

func newAftermath(layer time.Duration) aftermath {
	return aftermath{echoTime: max(minEchoTime, 2*layer), causes: make(map[string]recentCause)}
}

// remember notes that a problem is present.
func (a *aftermath) remember(now time.Time, p problem, isShown bool) {
	wasShown := isShown || a.causes[p.key()].wasShown
	a.causes[p.key()] = recentCause{problem: p, seen: now, wasShown: wasShown}
}

// find reports for each tree whether its cause is aftermath. It must be called once for each status.
func (a *aftermath) find(now time.Time, v *FarmView, trees []tree) []bool {
	maps.DeleteFunc(a.causes, func(_ string, c recentCause) bool { return now.Sub(c.seen).Abs() > a.echoTime })
	found := make([]bool, len(trees))
	explained := make(map[*problems.Problem]float64)
	for i := range trees {
		p := &trees[i].cause
		causes := a.causesFor(now, p)
		_, unexplained := v.divide(p, causes)
		progress := cmp.Or(p.progress, p.Value)
		before, wasExplained := a.explained[sameEvents(p.Problem)]
		hasNoNewEvent := wasExplained && progress <= before
		found[i] = unexplained == nil || isKnownFailure(p, causes) || hasNoNewEvent
		if found[i] && p.Past {
			explained[sameEvents(p.Problem)] = progress
		}
	}
	a.explained = explained
	return found
}

// causesFor returns the recent problems whose consequence p may still be.
func (a *aftermath) causesFor(now time.Time, p *problem) (causes []problem) {
	isGraveLoss := p.Past && p.Severity == problems.Critical
	for _, cause := range a.causes {
		isRecent := p.Past || now.Sub(cause.seen) <= recoveryTime
		// A short restart is no reason to keep quiet about a lost epoch.
		mayExcuse := cause.wasShown || !isGraveLoss
		if isRecent && mayExcuse && sameEvents(cause.Problem) != sameEvents(p.Problem) {
			causes = append(causes, cause.problem)
		}
	}
	return causes
}

// sameEvents returns one problem for those that report the same events at different ages.
func sameEvents(p *problems.Problem) *problems.Problem {
	if p == problems.ATXMissedEarlier {
		return problems.ATXMissed
	}
	return p
}
