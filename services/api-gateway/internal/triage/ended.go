package triage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const (
	// recoveryTime is how long a condition may outlast its cause.
	recoveryTime = 30 * time.Second
	// minEventLag is the least time after the end of a cause in which it may still lead to events, such as lost layers.
	minEventLag = 90 * time.Second
)

// pastCauses knows when each problem was last present. It only decides whether a problem is a notice, and never names
// a cause.
type pastCauses struct {
	eventLag time.Duration
	byKey    map[string]pastCause
}

type pastCause struct {
	Problem
	lastSeen map[string]time.Time // by object
}

// note records that a problem is present.
func (c *pastCauses) note(p Problem, now time.Time) {
	if len(p.CanCause) == 0 {
		return
	}
	lastSeen := c.byKey[p.key()].lastSeen
	if lastSeen == nil {
		lastSeen = make(map[string]time.Time)
	}
	lastSeen[anyObject] = now
	for object := range p.ExplainsFor {
		lastSeen[object] = now
	}
	c.byKey[p.key()] = pastCause{Problem: p, lastSeen: lastSeen}
}

// forget drops what has ended too long ago to explain any of the current problems, or one that is reported late.
func (c *pastCauses) forget(current []Problem, now time.Time) {
	const latestReport = 24 * time.Hour
	oldest := now.Add(-latestReport)
	for i := range current {
		for _, o := range current[i].occurrences() {
			if !o.at.IsZero() && o.at.Before(oldest) {
				oldest = o.at
			}
		}
	}
	for key, cause := range c.byKey {
		maps.DeleteFunc(cause.lastSeen, func(_ string, seen time.Time) bool { return oldest.Sub(seen) >= c.eventLag })
		if len(cause.lastSeen) == 0 {
			delete(c.byKey, key)
		}
	}
}

// isOver reports whether a problem has not happened to any of its objects since the end of something that can cause it.
func (c *pastCauses) isOver(p *Problem, now time.Time, standalone bool) bool {
	lag := recoveryTime
	if p.Event {
		lag = c.eventLag
	}
	open := p.occurrences()
	for _, cause := range c.byKey {
		// A short restart is no reason to keep quiet about a lost epoch.
		isTooShort := cause.mayEndByItself() && p.Problem == problems.ATXMissed
		if isTooShort || !cause.explains(p, standalone) {
			continue
		}
		open = slices.DeleteFunc(open, func(o occurrence) bool {
			ended, concernsIt := cause.lastSeen[cause.objectFor(o)]
			isOfWrongClock := ended.Round(0).After(now) // it would excuse everything until the clock gets there
			return concernsIt && !isOfWrongClock && cmp.Or(o.at, now).Sub(ended) < lag
		})
	}
	return len(open) == 0
}
