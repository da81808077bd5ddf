package blocks

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

// Metrics of making blocks. Nil disables them.
type Metrics struct {
	layers    *prometheus.CounterVec
	certified prometheus.Counter
	refused   prometheus.Gauge
}

// Results of making a layer's block.
const (
	asEmpty     = "empty"
	asBlock     = "block"
	asExecuted  = "executed" // ahead of its block
	asNoOutput  = "none"
	metricsName = "smeshery_consensus_"
)

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		layers: metric.CounterVec(r, metricsName+"hare_outputs_total",
			"Hare outputs, by the kind of block generated; none if generation failed.", "made"),
		refused: metric.Gauge(r, metricsName+"proposals_refused_layers",
			"Consecutive layers in which this node proposed but hare agreed only on other proposals."),
		certified: metric.Counter(r, metricsName+"certify_published_total",
			"Certify messages published by this node's identities."),
	}
	for _, how := range []string{asEmpty, asBlock, asExecuted, asNoOutput} {
		m.layers.WithLabelValues(how)
	}
	return m
}

func (m *Metrics) countOutput(how string) {
	if m != nil {
		m.layers.WithLabelValues(how).Inc()
	}
}

func (m *Metrics) published(messages int) {
	if m != nil {
		m.certified.Add(float64(messages))
	}
}

func (m *Metrics) setRefused(layers int) {
	if m != nil {
		m.refused.Set(float64(layers))
	}
}
