package problems

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// The metrics of problems. A series has the value 1, and exists while its problem does.
const (
	// ProcessMetric has the problems that a process finds in itself.
	ProcessMetric = "smeshery_process_problem"
	// NodeMetric has the problems that a gateway finds. All gateways of a node find the same.
	NodeMetric = "smeshery_api_gateway_problem"
)

// Tracker measures for how long findings have lasted, and exports them as a metric. It is safe for concurrent use.
//
// A finding is due when it has been present for its delay. While it is absent, that time runs backwards. So a fault
// that comes and goes is due too, if it is present for most of the time.
type Tracker struct {
	desc *prometheus.Desc

	mu       sync.Mutex
	updated  time.Time
	timers   map[occurrence]timer
	exported []Finding
}

type occurrence struct {
	*Problem
	Place
}

type timer struct {
	// lasted is at most the delay of the problem.
	lasted       time.Duration
	present, due bool
}

// NewTracker returns a collector for ProcessMetric or NodeMetric.
func NewTracker(metric string) *Tracker {
	// Kubernetes gives targets a label service.
	labels := []string{"problem", "severity", "component", "subject", "cause"}
	return &Tracker{desc: prometheus.NewDesc(metric, "1 for each problem that has lasted longer than its alert delay.",
		labels, nil)}
}

// Update replaces all findings.
func (t *Tracker) Update(now time.Time, found []Finding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	passed := max(0, now.Sub(t.updated)) // the clock may have been set back
	t.updated = now
	next := make(map[occurrence]timer, len(found))
	for _, f := range found {
		o := occurrence{f.Problem, f.Place}
		running := t.timers[o]
		if running.present {
			running.lasted = min(running.lasted+passed, f.For)
		}
		next[o] = timer{lasted: running.lasted, present: true, due: running.due || running.lasted >= f.For}
	}
	for o, running := range t.timers {
		_, isPresent := next[o]
		if !isPresent && running.lasted > passed {
			next[o] = timer{lasted: running.lasted - passed, due: running.due}
		}
	}
	t.timers = next
}

// IsDue reports whether a finding of the last Update has lasted for its delay. Work must have kept failing for that
// long: to wait for its next attempt is not enough.
func (t *Tracker) IsDue(f Finding) bool {
	if f.Failing > 0 {
		return f.Failing >= f.For
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.timers[occurrence{f.Problem, f.Place}].due
}

// Export replaces the exported findings.
func (t *Tracker) Export(found []Finding) {
	var exported []Finding
	for _, f := range found {
		sameSeries := func(other Finding) bool {
			return other.Problem == f.Problem && other.Place == f.Place && other.Cause == f.Cause
		}
		if !slices.ContainsFunc(exported, sameSeries) {
			exported = append(exported, f)
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.exported = exported
}

// withoutValue words a symptom for a label, which must not change while its alert lasts.
var withoutValue = strings.NewReplacer("{count}", "some", "{duration}", "some time", "{percent}", "a part")

// Describe implements prometheus.Collector.
func (t *Tracker) Describe(ch chan<- *prometheus.Desc) { ch <- t.desc }

// Collect implements prometheus.Collector.
func (t *Tracker) Collect(ch chan<- prometheus.Metric) {
	t.mu.Lock()
	exported := t.exported
	t.mu.Unlock()
	for _, f := range exported {
		subject := withoutValue.Replace(wordForms.ReplaceAllString(f.Subject, "$2"))
		labels := []string{f.Name, string(f.Severity), f.Service, subject, f.Cause}
		ch <- prometheus.MustNewConstMetric(t.desc, prometheus.GaugeValue, 1, labels...)
	}
}
