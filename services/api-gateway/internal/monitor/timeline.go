package monitor

import (
	"maps"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const (
	// simultaneous is by how much later than its consequence any cause may be observed, because heartbeats, probes and
	// reports have their intervals.
	simultaneous = 30 * time.Second
	// recoveryTime is how long a problem of the present may outlast its cause.
	recoveryTime = 30 * time.Second
	// minReportingLag is the least time after the end of a cause in which its last events may still be reported.
	minReportingLag = 90 * time.Second
	// anyObject stands for a problem as a whole, in place of the member of a scope.
	anyObject = ""
)

// moment is the time since the gateway's first look at the node. Unlike a clock, it is never set back.
type moment = time.Duration

// timeline knows when each problem was observed for each object, whatever its delay is. All that a gateway finds at its
// start has begun at the same moment, so that only the catalogue and the objects decide about it.
type timeline struct {
	reportingLag  time.Duration
	clock         time.Time
	now, lastLook moment
	// causes has the problems of the last reportingLag, by their keys.
	causes map[string]recentCause
	onsets map[occurrence]onset
}

type recentCause struct {
	problem
	spans map[string]span // by object
}

// span lasts from the last look before a cause to the last look that found it.
type span struct{ from, until moment }

// occurrence is the problem of one object. Each loss of a layer or an epoch is an occurrence of its own.
type occurrence struct {
	key, object string
	lostIn      uint32
}

type onset struct {
	// at is when the occurrence was first observed, or when its last cause has ended. So another cause can take over,
	// as the sync does after an outage.
	at moment
	// endsBy is when it must be gone, if its cause has ended.
	endsBy moment
	events float64
}

func newTimeline(layer time.Duration) timeline {
	return timeline{reportingLag: max(minReportingLag, 2*layer), causes: make(map[string]recentCause)}
}

// advance begins the next look, and forgets the causes that have ended long ago.
func (t *timeline) advance(clock time.Time) {
	t.lastLook = t.now
	if !t.clock.IsZero() {
		t.now += max(0, clock.Sub(t.clock))
	}
	t.clock = clock
	for key, cause := range t.causes {
		maps.DeleteFunc(cause.spans, func(_ string, s span) bool { return t.lastLook-s.until > t.reportingLag })
		if len(cause.spans) == 0 {
			delete(t.causes, key)
		}
	}
}

// noteOnsets records when the present problems began.
func (t *timeline) noteOnsets(all []problem) {
	present := make(map[occurrence]onset)
	for i := range all {
		p := &all[i]
		for _, o := range p.occurrences() {
			began, isKnown := t.onsets[o]
			recursWithoutCause := began.endsBy > 0 && p.events > began.events
			if !isKnown || recursWithoutCause {
				began = onset{at: t.now}
			}
			began.events = p.events
			present[o] = began
		}
	}
	t.onsets = present
}

// noteCause records that a problem is present, and may explain others.
func (t *timeline) noteCause(p problem) {
	spans := t.causes[p.key()].spans
	if spans == nil {
		spans = make(map[string]span)
	}
	t.causes[p.key()] = recentCause{problem: p, spans: spans}
	spans[anyObject] = span{from: t.beginOf(&p, anyObject), until: t.now}
	for object := range p.explainsFor {
		spans[object] = span{from: t.beginOf(&p, object), until: t.now}
	}
}

func (t *timeline) beginOf(cause *problem, object string) moment {
	if known, ok := t.causes[cause.key()].spans[object]; ok {
		return known.from
	}
	// It may have been present for longer, while it seemed to outlast another cause.
	if began, ok := t.onsets[occurrence{key: cause.key(), object: object}]; ok {
		return min(began.at, t.lastLook)
	}
	return t.lastLook
}

// precedes reports whether a cause may have begun before an occurrence.
func (t *timeline) precedes(cause *problem, o occurrence) bool {
	earliest := t.beginOf(cause, cause.objectFor(o)) - cause.Latency - simultaneous
	return earliest <= t.onsets[o].at
}

// outlastsCause reports whether all occurrences of a problem follow from causes that have ended, and may still end by
// themselves.
func (t *timeline) outlastsCause(p *problem, standalone bool) bool {
	for _, cause := range t.causes {
		// A short restart is no reason to keep quiet about a lost epoch.
		isTooShort := cause.mayEndByItself() && p.Problem == problems.ATXMissed
		accountsForIt := cause.explains(p, standalone) || isCoveredByOther(p, []problem{cause.problem})
		if accountsForIt && !isTooShort {
			t.attribute(p, &cause)
		}
	}
	for _, o := range p.occurrences() {
		if t.now >= t.onsets[o].endsBy {
			return false
		}
	}
	return true
}

// attribute sets the time by which those occurrences of a problem must end that began during a cause.
func (t *timeline) attribute(p *problem, cause *recentCause) {
	remains := recoveryTime
	if p.Window > 0 {
		remains = t.reportingLag + p.Window
	}
	for _, o := range p.occurrences() {
		lasted, concernsIt := cause.spans[cause.objectFor(o)]
		began := t.onsets[o]
		beganMeanwhile := t.precedes(&cause.problem, o) && began.at <= lasted.until+t.reportingLag
		if concernsIt && beganMeanwhile {
			began.at = max(began.at, lasted.until)
			began.endsBy = max(began.endsBy, lasted.until+remains)
			t.onsets[o] = began
		}
	}
}
