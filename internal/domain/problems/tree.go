package problems

import (
	"cmp"
	"slices"
	"sync"
)

// Consequences returns the problems that can follow from p, directly or through others, in the order of the catalogue.
func (p *Problem) Consequences() (all []*Problem) {
	for _, other := range All() {
		if p.Explains(other) {
			all = append(all, other)
		}
	}
	return all
}

// Explains reports whether a problem can follow from p, directly or through others.
func (p *Problem) Explains(other *Problem) bool { return reachable()[p][other] }

// reachable has the consequences of each problem.
var reachable = sync.OnceValue(func() map[*Problem]map[*Problem]bool {
	all := make(map[*Problem]map[*Problem]bool)
	for _, cause := range All() {
		found := make(map[*Problem]bool)
		for open := slices.Clone(cause.CanCause); len(open) > 0; open = open[1:] {
			if next := Named(open[0]); !found[next] {
				found[next] = true
				open = append(open, next.CanCause...)
			}
		}
		all[cause] = found
	}
	return all
})

// CausesFirst is a comparison that sorts each problem after all that can cause it.
func CausesFirst(a, b *Problem) int { return cmp.Compare(causeCounts()[a], causeCounts()[b]) }

// causeCounts has the number of problems that can cause each problem. A consequence has all causes of its cause, and
// one more.
var causeCounts = sync.OnceValue(func() map[*Problem]int {
	counts := make(map[*Problem]int)
	for _, consequences := range reachable() {
		for p := range consequences {
			counts[p]++
		}
	}
	return counts
})

// ExplainsLog reports whether a message of the log belongs to the problem, or to one of its consequences.
func (p *Problem) ExplainsLog(message string) bool {
	hasMessage := func(other *Problem) bool { return slices.Contains(other.Logs, message) }
	return hasMessage(p) || slices.ContainsFunc(p.Consequences(), hasMessage)
}
