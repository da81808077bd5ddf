package inventory

import (
	"cmp"
)

// preference compares two copies. The result is positive if a is better, and 0 if they are equally good.
type preference func(a, b *Copy) int

// prefer favours the copies that have a property.
func prefer(has func(*Copy) bool) preference {
	return preferMost(func(c *Copy) int {
		if has(c) {
			return 1
		}
		return 0
	})
}

// preferMost favours the copy with the highest value.
func preferMost[T cmp.Ordered](value func(*Copy) T) preference {
	return func(a, b *Copy) int { return cmp.Compare(value(a), value(b)) }
}

// best returns the best copy that qualifies; nil if no copy does. Each preference only breaks the ties of the
// preferences before it. Of equally good copies, the oldest wins.
func (p *Plan) best(qualifies func(*Copy) bool, preferences ...preference) *Copy {
	var best *Copy
	for _, c := range p.Copies {
		if !qualifies(c) {
			continue
		}
		if best == nil || isBetter(c, best, preferences) {
			best = c
		}
	}
	return best
}

func isBetter(a, b *Copy, preferences []preference) bool {
	for _, compare := range preferences {
		if order := compare(a, b); order != 0 {
			return order > 0
		}
	}
	return false
}

// largest returns the copy with the most labels that qualifies; nil if no copy does.
func (p *Plan) largest(qualifies func(*Copy) bool) *Copy {
	return p.best(qualifies, preferMost(p.storedBytes))
}

func isReachable(c *Copy) bool { return c.Reachable }
