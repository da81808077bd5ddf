package monitor

import (
	"github.com/prometheus/client_golang/prometheus"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

var (
	statusEntryDesc = prometheus.NewDesc("smeshery_api_gateway_status_entry",
		"1 for each problem and notice in the status, with no alert delay. The severity is critical, "+
			"warning or notice.",
		[]string{"problem", "severity", "cause"}, nil)
	nextDeadlineDesc = prometheus.NewDesc("smeshery_api_gateway_next_deadline_seconds",
		"Time until the next deadline that costs an identity an epoch if missed.",
		[]string{"deadline"}, nil)
)

// statusMetrics exports what the last status says at its top, so that a dashboard can say the same as the console.
type statusMetrics struct{ monitor *Monitor }

// Describe implements prometheus.Collector.
func (statusMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- statusEntryDesc
	ch <- nextDeadlineDesc
}

// Collect implements prometheus.Collector.
func (c statusMetrics) Collect(ch chan<- prometheus.Metric) {
	snapshot := c.monitor.Last()
	if snapshot == nil {
		return
	}
	for e := range statusEntries(snapshot.Status) {
		ch <- prometheus.MustNewConstMetric(statusEntryDesc, prometheus.GaugeValue, 1, e.problem, e.severity, e.cause)
	}
	if next := snapshot.Status.NextDeadline; next != nil {
		left := max(0, next.Time.AsTime().Sub(c.monitor.node.Now()))
		ch <- prometheus.MustNewConstMetric(nextDeadlineDesc, prometheus.GaugeValue, left.Seconds(), next.Name)
	}
}

type statusEntry struct{ problem, severity, cause string }

// statusEntries returns a set, because a status can have a problem once for each service.
func statusEntries(status *pb.Status) map[statusEntry]bool {
	entries := make(map[statusEntry]bool)
	add := func(top *pb.Problem, severity func(*pb.Problem) string) {
		entries[statusEntry{problem: top.Alert, severity: severity(top)}] = true
		for _, folded := range top.Consequences {
			entries[statusEntry{problem: folded.Alert, severity: severity(folded), cause: top.Alert}] = true
		}
	}
	for _, p := range status.Problems {
		add(p, severityLabel)
	}
	for _, notice := range status.Notices {
		add(notice, func(*pb.Problem) string { return "notice" })
	}
	return entries
}

func severityLabel(p *pb.Problem) string {
	if p.Critical {
		return string(problems.Critical)
	}
	return string(problems.Warning)
}
