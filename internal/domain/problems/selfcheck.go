package problems

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// SelfCheck has the findings of a process. It is the collector of ProcessMetric.
type SelfCheck struct {
	health.Board
	tracker *Tracker
	found   atomic.Pointer[[]Finding]
}

// NewSelfCheck returns a check without findings.
func NewSelfCheck() *SelfCheck { return &SelfCheck{tracker: NewTracker(ProcessMetric)} }

// Update returns the present findings, and exports those that are due. Only one goroutine may call it.
func (c *SelfCheck) Update(now time.Time) (found []Finding) {
	for _, o := range c.Observe() {
		subject := strings.ReplaceAll(o.Subject, "{service}", o.Service)
		f := Finding{
			Problem: Named(string(o.Code)), Place: Place{Service: o.Service, Subject: subject},
			Value: o.Value, Err: o.Err, Failing: o.Failing, Age: o.Age,
		}
		if f.Problem == WorkFailing { // a service that cannot start has no connection over which to report that
			f.Place = Place{Subject: cmp.Or(o.Service, "process") + ": " + o.Subject}
		}
		found = append(found, f)
	}
	c.tracker.Update(now, found)
	c.tracker.Export(slices.DeleteFunc(slices.Clone(found), func(f Finding) bool { return !c.IsDue(f) }))
	c.found.Store(&found)
	return found
}

// IsDue reports whether a finding of the last Update has lasted for its delay.
func (c *SelfCheck) IsDue(f Finding) bool { return c.tracker.IsDue(f) }

// FailingOperation returns the service and the operation of a finding of WorkFailing.
func (f Finding) FailingOperation() (service, operation string, ok bool) {
	if f.Problem != WorkFailing {
		return "", "", false
	}
	return strings.Cut(f.Subject, ": ")
}

var failingDesc = prometheus.NewDesc("smeshery_process_failing_seconds",
	"How long an operation has been failing repeatedly.", []string{"component", "operation"}, nil)

// Describe implements prometheus.Collector.
func (c *SelfCheck) Describe(ch chan<- *prometheus.Desc) {
	c.tracker.Describe(ch)
	ch <- failingDesc
}

// Collect implements prometheus.Collector.
func (c *SelfCheck) Collect(ch chan<- prometheus.Metric) {
	c.tracker.Collect(ch)
	for _, f := range *cmp.Or(c.found.Load(), new([]Finding)) {
		if service, operation, ok := f.FailingOperation(); ok && c.IsDue(f) {
			ch <- prometheus.MustNewConstMetric(failingDesc, prometheus.GaugeValue, f.Value, service, operation)
		}
	}
}
