package blocks

import "github.com/prometheus/client_golang/prometheus"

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
		layers: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: metricsName + "hare_outputs_total",
			Help: "Outputs of hare by the kind of block that was made; none if that failed.",
		}, []string{"made"}),
		refused: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: metricsName + "proposals_refused_layers",
			Help: "Consecutive layers with proposals of this node in which hare agreed only on those of others.",
		}),
		certified: prometheus.NewCounter(prometheus.CounterOpts{
			Name: metricsName + "certify_published_total",
			Help: "Certify messages of this node's identities that were published.",
		}),
	}
	for _, how := range []string{asEmpty, asBlock, asExecuted, asNoOutput} {
		m.layers.WithLabelValues(how)
	}
	r.MustRegister(m.layers, m.certified, m.refused)
	return m
}

func (m *Metrics) made(how string) {
	if m != nil {
		m.layers.WithLabelValues(how).Inc()
	}
}

func (m *Metrics) published(messages int) {
	if m != nil {
		m.certified.Add(float64(messages))
	}
}

func (m *Metrics) proposed(accepted bool) {
	switch {
	case m == nil:
	case accepted:
		m.refused.Set(0)
	default:
		m.refused.Inc()
	}
}
