package problems

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// Explains reports whether a problem can follow from p, even if no problem between them is present.
//
// That holds for all that p can cause, directly or through others, with these exceptions. A warning about the whole
// node may last for months without any harm, so it explains only its direct consequences. A problem of some identities
// does not reach the problems of identities by way of a problem of the whole node. And a problem of the whole node
// reaches PoST work only if it cuts the workers off by itself.
func (p *Problem) Explains(other *Problem) bool { return explained()[p][other] }

var explained = sync.OnceValue(func() map[*Problem]map[*Problem]bool {
	all := make(map[*Problem]map[*Problem]bool)
	for _, cause := range All() {
		isLastingWarning := cause.Severity == Warning && !cause.Transient && !cause.Partial
		all[cause] = cause.reach(func(*Problem) bool { return !isLastingWarning })
		if cause.Partial {
			ofIdentities := cause.reach(func(between *Problem) bool { return between.Partial })
			maps.DeleteFunc(all[cause], func(p *Problem, _ bool) bool { return p.Partial && !ofIdentities[p] })
		} else if !slices.Contains(cause.CanCause, WorkerLost.Name) {
			maps.DeleteFunc(all[cause], func(p *Problem, _ bool) bool { return p.IsOfPostWork() })
		}
	}
	return all
})

// IsOfPostWork reports whether the problem is about workers, their disks or their tasks.
func (p *Problem) IsOfPostWork() bool { return slices.Contains(workProblems, p) }

// reach returns the direct consequences of p, and those that follow through the problems that it may pass.
func (p *Problem) reach(mayPass func(*Problem) bool) map[*Problem]bool {
	found := make(map[*Problem]bool)
	for open := slices.Clone(p.CanCause); len(open) > 0; open = open[1:] {
		next := Named(open[0])
		if !found[next] && mayPass(next) {
			open = append(open, next.CanCause...)
		}
		found[next] = true
	}
	return found
}

// CausesFirst is a comparison that sorts each problem after all that can cause it.
func CausesFirst(a, b *Problem) int { return cmp.Compare(causeCounts()[a], causeCounts()[b]) }

// causeCounts has the number of problems that can lead to each problem. Whatever leads to a cause also leads to its
// consequence, and so does the cause itself. So a consequence always has the higher number.
var causeCounts = sync.OnceValue(func() map[*Problem]int {
	counts := make(map[*Problem]int)
	for _, cause := range All() {
		for p := range cause.reach(func(*Problem) bool { return true }) {
			counts[p]++
		}
	}
	return counts
})
