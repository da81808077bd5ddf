package problems

import (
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
