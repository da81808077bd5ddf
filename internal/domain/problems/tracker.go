package problems

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// The metrics of problems. A series has the value 1, and exists while its problem does.
const (
	// ProcessMetric has the problems that a process finds in its own metrics.
	ProcessMetric = "smeshery_process_problem"
	// NodeMetric has the problems that a gateway finds. All gateways of a node find the same.
	NodeMetric = "smeshery_api_gateway_problem"
)

// Tracker exports the findings that have lasted for the delays of their problems. It is safe for
// concurrent use.
type Tracker struct {
	desc *prometheus.Desc

	mu    sync.Mutex
	since map[occurrence]time.Time
	due   []Finding
}

type occurrence struct {
	*Problem
	Place
}

// NewTracker returns a collector for ProcessMetric or NodeMetric.
func NewTracker(metric string) *Tracker {
	labels := []string{"problem", "severity", "component", "subject"} // Kubernetes gives targets a label service
	return &Tracker{desc: prometheus.NewDesc(metric, "1 for each problem that has lasted for its delay.", labels, nil)}
}

// Update replaces all findings. A finding that the last call had too keeps the time at which it began. Update returns
// the findings that have lasted for their delay, and so are exported. The caller must not change them.
func (t *Tracker) Update(now time.Time, found []Finding) []Finding {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.since
	t.since = make(map[occurrence]time.Time, len(found))
	t.due = nil
	for _, f := range found {
		o := occurrence{f.Problem, f.Place}
		if _, repeated := t.since[o]; repeated {
			continue
		}
		since, ok := before[o]
		if !ok {
			since = now
		}
		t.since[o] = since
		if now.Sub(since) >= f.For {
			t.due = append(t.due, f)
		}
	}
	return t.due
}

// Describe implements prometheus.Collector.
func (t *Tracker) Describe(ch chan<- *prometheus.Desc) { ch <- t.desc }

// Collect implements prometheus.Collector.
func (t *Tracker) Collect(ch chan<- prometheus.Metric) {
	t.mu.Lock()
	due := t.due
	t.mu.Unlock()
	for _, f := range due {
		labels := []string{f.Name, string(f.Severity), f.Service, f.Subject}
		ch <- prometheus.MustNewConstMetric(t.desc, prometheus.GaugeValue, 1, labels...)
	}
}
