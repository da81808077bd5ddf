package blocks

import "github.com/prometheus/client_golang/prometheus"

// Metrics of making blocks. Nil disables them.
type Metrics struct {
	layers    *prometheus.CounterVec
	certified prometheus.Counter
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
		certified: prometheus.NewCounter(prometheus.CounterOpts{
			Name: metricsName + "certify_published_total",
			Help: "Certify messages of this node's identities that were published.",
		}),
	}
	for _, how := range []string{asEmpty, asBlock, asExecuted, asNoOutput} {
		m.layers.WithLabelValues(how)
	}
	r.MustRegister(m.layers, m.certified)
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
