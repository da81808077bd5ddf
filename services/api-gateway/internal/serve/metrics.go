package serve

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

// Metrics has the metrics of calls. Unknown methods never become labels.
type Metrics struct {
	calls   *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	streams prometheus.Gauge
	panics  prometheus.Counter
	// rejected counts the calls that exceeded the budget.
	rejected *prometheus.CounterVec
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	const namespace = "smeshery_api_gateway"
	m := &Metrics{
		calls: metric.CounterVec(r, namespace+"_calls_total", "Finished gRPC calls.",
			"listener", "method", "code"),
		seconds: metric.HistogramVec(r, namespace+"_call_seconds",
			"Duration of gRPC calls; streams count until they end.",
			[]float64{.001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10}, "method"),
		streams: metric.Gauge(r, namespace+"_open_streams", "Open streams."),
		panics:  metric.Counter(r, namespace+"_panics_total", "Handlers that panicked."),
		rejected: metric.CounterVec(r, namespace+"_rejected_calls_total",
			"Calls rejected by API limits, by exhausted resource.", "reason"),
	}
	return m
}

// CountRejection counts a call that a budget rejected.
func (m *Metrics) CountRejection(reason string) { m.rejected.WithLabelValues(reason).Inc() }

// CountPanic counts a panic outside of gRPC.
func (m *Metrics) CountPanic() { m.panics.Inc() }
