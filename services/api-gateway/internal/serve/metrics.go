package serve

import (
	"github.com/prometheus/client_golang/prometheus"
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
func NewMetrics(r prometheus.Registerer) (*Metrics, error) {
	const namespace = "smeshery_api_gateway"
	m := &Metrics{
		calls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "calls_total", Help: "Finished gRPC calls.",
		}, []string{"listener", "method", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: namespace, Name: "call_seconds", Help: "Duration of gRPC calls; streams until they end.",
			Buckets: []float64{.001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10},
		}, []string{"method"}),
		streams: prometheus.NewGauge(prometheus.GaugeOpts{
			Namespace: namespace, Name: "open_streams", Help: "Open streams.",
		}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Name: "panics_total", Help: "Handlers that panicked.",
		}),
		rejected: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace,
			Name:      "rejected_calls_total", Help: "Calls rejected by the budget, by the exhausted resource.",
		}, []string{"reason"}),
	}
	for _, c := range []prometheus.Collector{m.calls, m.seconds, m.streams, m.panics, m.rejected} {
		if err := r.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// CountRejection counts a call that a budget rejected.
func (m *Metrics) CountRejection(reason string) { m.rejected.WithLabelValues(reason).Inc() }

// CountPanic counts a panic outside of gRPC.
func (m *Metrics) CountPanic() { m.panics.Inc() }
